/** VitePress's default theme, with the system's fonts and the site's search. */

import Theme from 'vitepress/theme-without-fonts'
import { h } from 'vue'
import { SearchDialog } from '../../search/dialog.ts'
import './style.css'

export default {
  extends: Theme,
  Layout: () => h(Theme.Layout, null, { 'nav-bar-content-before': () => h(SearchDialog) }),
}

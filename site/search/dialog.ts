/**
 * The search button and its dialog. VitePress's own box cuts a question at 64 characters, searches one language at a time,
 * and nests its controls in a way that screen readers cannot follow.
 */

import { useData, useRouter, withBase } from 'vitepress'
import { computed, defineComponent, h, onMounted, ref, shallowRef, type VNode } from 'vue'
import { type Hit, INDEX_FILE, loadSearch } from './ranking.ts'

const WORDS = {
  en: {
    search: 'Search',
    hint: 'A question, an option or a setting',
    close: 'Close',
    loading: 'Loading…',
    failed: 'The index could not be loaded. Open the search again to retry.',
    results: 'Results',
  },
  ko: {
    search: '검색',
    hint: '질문, 옵션 또는 설정 이름',
    close: '닫기',
    loading: '불러오는 중…',
    failed: '색인을 불러오지 못했습니다. 검색을 다시 열어 주세요.',
    results: '검색 결과',
  },
}

export const SearchDialog = defineComponent(() => {
  const { lang } = useData()
  const router = useRouter()
  const dialog = ref<HTMLDialogElement>()
  const query = ref('')
  const search = shallowRef<ReturnType<typeof loadSearch> | 'loading' | 'failed'>('loading')
  const hits = computed(() => (typeof search.value === 'string' ? [] : search.value(query.value)))
  const close = () => dialog.value!.close()

  async function open(): Promise<void> {
    dialog.value!.showModal()
    dialog.value!.querySelector('input')!.select()
    if (typeof search.value !== 'string') return
    search.value = await fetch(withBase(`/${INDEX_FILE}`))
      .then(async (response) => loadSearch(await response.text()))
      .catch(() => 'failed' as const)
  }

  async function follow(event: Event, hit: Hit | undefined): Promise<void> {
    event.preventDefault()
    if (hit === undefined) return
    close()
    await router.go(withBase(`/${hit.id}`))
    // The router scrolls to the heading in the next frame.
    requestAnimationFrame(() => requestAnimationFrame(() => showRow(hit.passage)))
  }

  onMounted(() =>
    addEventListener('keydown', (event) => {
      const isShortcut = event.key === (event.ctrlKey || event.metaKey ? 'k' : '/')
      if (!isShortcut || dialog.value!.open) return
      event.preventDefault()
      void open()
    }),
  )

  const onInput = ({ target }: Event) => {
    query.value = (target as HTMLInputElement).value
  }
  const onClick = ({ target }: Event) => target === dialog.value && close()

  return () => {
    const words = WORDS[lang.value as keyof typeof WORDS]
    const status =
      typeof search.value === 'string' ? words[search.value] : query.value && `${words.results}: ${hits.value.length}`
    // The router leaves the links within `vp-raw` alone.
    return h('div', { class: 'site-search vp-raw' }, [
      h('button', { type: 'button', onClick: open }, [words.search, h('kbd', { 'aria-hidden': true }, '/')]),
      h('dialog', { ref: dialog, 'aria-label': words.search, onClick, onKeydown: moveFocus }, [
        h('form', { role: 'search', onSubmit: (event: Event) => follow(event, hits.value[0]) }, [
          h('input', {
            'aria-label': words.search,
            placeholder: words.hint,
            maxlength: 300,
            autocapitalize: 'off',
            onInput,
          }),
          h('button', { type: 'button', onClick: close }, words.close),
        ]),
        h('p', { role: 'status' }, status),
        h(
          'ol',
          { key: query.value },
          hits.value.map((hit) => itemOf(hit, follow)),
        ),
      ]),
    ])
  }
})

function itemOf(hit: Hit, follow: (event: Event, hit: Hit) => void): VNode {
  const onClick = (event: MouseEvent) => event.ctrlKey || event.metaKey || event.shiftKey || follow(event, hit)
  const titles = new Set([...(hit.id.startsWith('api/') ? ['API'] : []), hit.page, hit.heading])
  const excerpt = hit.excerpt.flatMap(({ text, isMatch }) => [isMatch ? h('mark', text) : text, ' '])
  return h('li', h('a', { href: withBase(`/${hit.id}`), onClick }, [h('strong', [...titles].join(' › ')), ...excerpt]))
}

function moveFocus(event: KeyboardEvent): void {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key]
  if (step === undefined || event.isComposing) return
  event.preventDefault()
  const stops = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>('input, a')]
  stops[stops.indexOf(event.target as HTMLElement) + step]?.focus()
}

/** A table may be many screens long, so its heading is not near enough. */
function showRow(passage: string): void {
  const squeezed = (text: string) => text.replace(/\s/g, '')
  const rows = document.querySelectorAll(`#${CSS.escape(decodeURIComponent(location.hash.slice(1)))} ~ table tr`)
  const row = [...rows].find(({ textContent }) => squeezed(textContent) === squeezed(passage))
  document.querySelector('tr.found')?.classList.remove('found')
  row?.classList.add('found')
  row?.scrollIntoView({ block: 'nearest' })
}

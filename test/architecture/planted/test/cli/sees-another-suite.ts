import '../unit/shared-by-nobody.ts'

import '../../test/unit/shared-by-nobody.ts'

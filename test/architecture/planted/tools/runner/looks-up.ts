import '../soak/uses-a-suite.ts'

import '../../tools/runner/program.ts'

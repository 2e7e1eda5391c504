// Samsa's client as npm installs it: without Koffi and `snappy`, which it loads when it needs them.
export { open } from './samsa.ts'

const load = process.dlopen.bind(process)
process.dlopen = (module, file, ...flags) => {
  if (/(koffi|snappy[\w.-]*)\.node$/.test(file)) throw new Error(`${file} is hidden`)
  load(module, file, ...flags)
}

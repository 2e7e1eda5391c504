// Preloaded into a node and its threads, so that they run as an installed `samsa` does: without the
// optional package `koffi`, and so without the system's libraries.
const load = process.dlopen.bind(process)
process.dlopen = (module, file, ...flags) => {
  if (file.endsWith('koffi.node')) throw new Error('koffi is hidden by the benchmark')
  load(module, file, ...flags)
}

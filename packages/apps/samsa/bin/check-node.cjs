// Runs before any TypeScript, in syntax that every Node accepts.
if (parseInt(process.versions.node) < 26) {
  console.error(
    'Install Node 26 or newer from https://nodejs.org: samsa cannot run on Node ' +
      process.versions.node,
  )
  process.exit(1)
}

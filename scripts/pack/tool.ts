import type { SpawnOptions } from 'node:child_process'

// On Windows, package managers are batch files, which Node does not start by itself.
import { spawn } from 'cross-spawn'

/** Runs a package manager, and resolves to its output unless `stdio` redirects that. */
export function runTool(name: string, args: string[], options: SpawnOptions): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(name, args, { stdio: ['ignore', 'pipe', 'inherit'], ...options })
    let output = ''
    child.stdout?.on('data', (chunk) => (output += chunk))
    child.on('error', ({ message }) =>
      reject(new Error(`Could not start ${name}. Is it installed and on the PATH? (${message})`)),
    )
    child.on('close', (code) => {
      if (code === 0) resolve(output.trim())
      else reject(new Error(`${name} ${args.join(' ')} failed with exit code ${code}`))
    })
  })
}

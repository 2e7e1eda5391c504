import { readFileSync } from 'node:fs'

/** The anonymous resident memory of a process: without the page cache, mapped files and the program's code. */
export function privateMib(pid: number | 'self' = 'self'): number {
  return Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1024
}

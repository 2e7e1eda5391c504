// Nearly all that a new connection allocates survives, and a collection of V8's young generation takes time for each survivor: 2 to 3 ms if the generation
// is full of sockets. During a flood of connections it is therefore collected early, so that other clients see many short pauses instead.
import { setFlagsFromString } from 'node:v8'

/** This many new connections within the window are a flood. */
const FLOOD_CONNECTIONS = 200
const WINDOW_MS = 1000
/** Logins and closes follow the last connection of a flood. */
const AFTERMATH_MS = 5000
/** How full the young generation is when V8 collects it between two events, in percent. */
const USUAL_TRIGGER = 80
const FLOOD_TRIGGER = 15

let windowEndMs = 0
let connections = 0
let aftermath: NodeJS.Timeout | undefined

/** Call it for each accepted connection. It affects the whole process, and does nothing in Deno and Bun. */
export function noteConnection(): void {
  const nowMs = performance.now()
  if (nowMs >= windowEndMs) [windowEndMs, connections] = [nowMs + WINDOW_MS, 0]
  if (++connections !== FLOOD_CONNECTIONS || 'deno' in process.versions || 'bun' in process.versions) return
  if (aftermath !== undefined) return void aftermath.refresh()
  collectAt(FLOOD_TRIGGER)
  aftermath = setTimeout(() => {
    aftermath = undefined
    collectAt(USUAL_TRIGGER)
  }, AFTERMATH_MS).unref()
}

function collectAt(percent: number): void {
  setFlagsFromString(`--minor-gc-task-trigger=${percent}`)
}

/**
 * The program of the thread behind `repeater-connection.ts`, which also has the types of its
 * messages. It is a string, because bundlers lose a file that is only started by its path, and add
 * calls of their own helpers to the text of a function.
 */
export const REPEATER_SOURCE = `
const load = (name) => process.getBuiltinModule(name)

load('node:worker_threads').parentPort.on('message', ({ channel, options, isTls }) => {
  const post = (event) => channel.postMessage(event)
  const fail = ({ code, message }) => post({ type: 'closed', code, message })
  let socket, certificate, plan, epoch, nextTimer, endTimer
  let unread = Buffer.alloc(0)
  // The keys of the repeated requests that have no response yet, and their correlation id.
  const waiting = []
  let correlationId

  function send(request, key) {
    waiting.push(key)
    correlationId = Buffer.from(request).readInt32BE(8)
    socket.write(request)
  }

  function repeat() {
    nextTimer = setTimeout(repeat, plan.intervalMs)
    if (waiting.length > 0) return
    for (const bytes of plan.requests) {
      const request = Buffer.from(bytes)
      const at = plan.epochAt?.request
      if (at !== undefined && epoch > request.readInt32BE(at)) request.writeInt32BE(epoch, at)
      send(request, plan.key)
    }
  }

  function end() {
    clearTimeout(nextTimer)
    if (plan.lastRequest) send(plan.lastRequest, null)
    plan = undefined
  }

  function follow(next) {
    clearTimeout(nextTimer)
    clearTimeout(endTimer)
    if (next?.key !== plan?.key) epoch = 0
    plan = next
    if (!plan) return
    nextTimer = setTimeout(repeat, plan.delayMs)
    endTimer = setTimeout(end, Math.min(plan.durationMs, 0x7fffffff))
  }

  function received(frame) {
    const bytes = new Uint8Array(frame)
    if (frame.readInt32BE(4) !== correlationId) return post({ type: 'data', bytes })
    const key = waiting.shift()
    const at = key === plan?.key ? plan?.epochAt : undefined
    const hasEpoch = at && frame.length >= at.response + 4 && frame.readInt16BE(at.errorCode) === 0
    if (hasEpoch) epoch = frame.readInt32BE(at.response)
    post({ type: 'response', key, bytes })
  }

  function read(chunk) {
    unread = Buffer.concat([unread, chunk])
    while (unread.length >= 8) {
      const length = 4 + unread.readInt32BE(0)
      if (length < 8 || length > 2 ** 26) return socket.destroy(new Error('an invalid response'))
      if (unread.length < length) return
      received(unread.subarray(0, length))
      unread = unread.subarray(length)
    }
  }

  try {
    // The event loop checks the name, before it writes anything.
    const checkServerIdentity = (_name, peer) => void (certificate = peer)
    socket = load(isTls ? 'node:tls' : 'node:net').connect({ ...options, checkServerIdentity })
  } catch (error) {
    return fail(error)
  }
  socket.setNoDelay(true)
  socket.on(isTls ? 'secureConnect' : 'connect', () => post({ type: 'opened', certificate }))
  socket.on('data', read).on('error', fail).on('close', () => post({ type: 'closed' }))
  channel.on('message', (command) => {
    if (command.type === 'write') return void socket.write(command.bytes)
    follow(command.plan)
    if (command.type !== 'close') return
    socket.destroy()
    channel.close()
  })
})
`

// An import of node:http reads its export WebSocket, which loads all of undici in each thread.
const http = process.getBuiltinModule('node:http')

export const createServer = http.createServer
export const IncomingMessage = http.IncomingMessage
export const request = http.request
export const STATUS_CODES = http.STATUS_CODES

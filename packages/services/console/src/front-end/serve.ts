import { readFile } from 'node:fs/promises'
import { extname, join } from 'node:path'
import { brotliDecompressSync, gzipSync } from 'node:zlib'
import type { ServerReply } from '@samsa/http'

import { builtPage, filesIn } from './builds.ts'

type Files = Map<string, Buffer>
/** It does not use `Request` and `Response`, which load all of undici. */
type Handler = (
  pathname: string,
  acceptEncoding?: string,
  basePath?: string,
) => Promise<ServerReply>

const MEDIA_TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
}

/**
 * The page shows records that anyone may have written. It runs no inline script and contacts no
 * other host.
 */
const SECURITY_HEADERS = {
  'content-security-policy':
    "default-src 'self'; base-uri 'none'; object-src 'none'; form-action 'self'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
}

/**
 * Returns a handler that serves the files of a folder from memory. It calls `locate` at the first
 * request, and again after a failure.
 */
export function pageServer(locate: () => Promise<string>): Handler {
  let loading: Promise<Files> | undefined
  return async (pathname, acceptEncoding = '', basePath = '') => {
    try {
      loading ??= locate().then(load)
      return respond(await loading, pathname, acceptEncoding, basePath)
    } catch (error) {
      loading = undefined
      return textReply(
        503,
        `The console's page could not be built. Run "npm ci" and reload.\n\n${String(error)}\n`,
      )
    }
  }
}

/** Responds to a GET outside the API. */
export const serveFrontEnd = pageServer(builtPage)

async function load(folder: string): Promise<Files> {
  const paths = await filesIn(folder)
  return new Map(
    await Promise.all(
      paths.map(async (path) => [`/${path}`, await readFile(join(folder, path))] as const),
    ),
  )
}

function respond(
  files: Files,
  pathname: string,
  acceptEncoding: string,
  basePath: string,
): ServerReply {
  const isAsset = pathname.startsWith('/assets/')
  // Every other path is the address of a view.
  const path = isAsset || files.has(pathname) ? pathname : '/index.html'
  const accepted = files.has(`${path}.br`) ? acceptEncoding.split(/\s*,\s*/) : []
  const encoding = (['br', 'gzip'] as const).find((name) => accepted.includes(name))
  const file = encoded(files, path, encoding)
  if (file === undefined) return textReply(404, 'There is no such file.\n')
  // The build has relative addresses, which would depend on the view. The policy forbids <base>.
  const body = path === '/index.html' ? String(file).replaceAll('="./', `="${basePath}/`) : file
  const headers = {
    ...SECURITY_HEADERS,
    'content-type': MEDIA_TYPES[extname(path)] ?? 'text/plain; charset=utf-8',
    // The name of an asset contains its hash.
    'cache-control': isAsset ? 'max-age=31536000, immutable' : 'no-cache',
    vary: 'accept-encoding',
    ...(encoding === undefined ? {} : { 'content-encoding': encoding }),
  }
  return { status: 200, body, headers: Object.entries(headers).flat() }
}

/** A build has its assets only in Brotli, which browsers accept from HTTPS and from localhost. */
function encoded(
  files: Files,
  path: string,
  encoding: 'br' | 'gzip' | undefined,
): Buffer | undefined {
  const name = encoding === undefined ? path : `${path}.${encoding}`
  const brotli = files.get(`${path}.br`)
  if (brotli !== undefined && !files.has(name)) {
    const plain = brotliDecompressSync(brotli)
    files.set(name, encoding === undefined ? plain : gzipSync(plain))
  }
  return files.get(name)
}

function textReply(status: number, body: string): ServerReply {
  return { status, body, headers: ['content-type', 'text/plain; charset=utf-8'] }
}

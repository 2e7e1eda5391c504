/** The path of a `file:` URL as the system expects it: `/C:/data` becomes `C:/data`. */
export function localPath(urlPath: string): string {
  return urlPath.replace(/^\/(?=[a-z]:[/\\])/i, '')
}

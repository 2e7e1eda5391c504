export { startLinkService } from './link-service.ts'
export { isTakenOver, LinkError, Links } from './links.ts'
export type { LinkView, MirrorView } from './links.ts'
export { sourceOptions } from './source.ts'

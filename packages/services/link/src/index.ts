export { startLinkService } from './link-service.ts'
export { cutoverLosses, isTakenOver, LinkError, Links } from './links.ts'
export type { LinkView, MirrorView } from './links.ts'
export { sourceOptions } from './source.ts'

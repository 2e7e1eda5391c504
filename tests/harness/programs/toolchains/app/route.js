import { runJob } from '../job.mjs'

export async function GET() {
  return new Response(await runJob())
}

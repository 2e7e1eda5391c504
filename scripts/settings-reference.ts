// node scripts/settings-reference.ts: writes docs/reference/*-config.md and the types of the
// client's settings from the tables of keys.
import { writeFileSync } from 'node:fs'
import { root } from './command.ts'
import { generatedFiles } from './settings/reference.ts'

for (const [path, text] of generatedFiles()) writeFileSync(root + path, text)

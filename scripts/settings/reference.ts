import { camelName } from '@samsa/settings'
import type { Definition } from '@samsa/settings'
import {
  settingsSources,
  shownDefault,
} from '../../packages/clients/client/src/configuration/settings-source.ts'
import { configReference } from '../../packages/kafka/config/src/reference.ts'
import { PAGES } from './pages.ts'
import type { Page } from './pages.ts'

/** All files that follow from the tables of keys, by their paths in the repository. */
export function generatedFiles(): Map<string, string> {
  const files = new Map<string, string>()
  for (const [name, page] of Object.entries(PAGES))
    files.set(`docs/reference/${name}-config.md`, render(page))
  for (const [name, text] of configReference()) files.set(`docs/reference/${name}`, text)
  for (const [name, text] of settingsSources())
    files.set(`packages/clients/client/src/configuration/settings/${name}`, text)
  return files
}

function render({ title, introduction, sections, isLibrary }: Page): string {
  const lines = [
    `# ${title}\n`,
    `\`node scripts/settings-reference.ts\` lists these keys. ${introduction}\n`,
  ]
  for (const [heading, keys] of Object.entries(sections)) {
    const entries = Object.entries(keys)
    if (isLibrary) entries.sort(([a], [b]) => (a < b ? -1 : 1))
    const rows = entries.map(([name, key]) =>
      row(isLibrary ? [camelName(name), name] : [name], key),
    )
    lines.push(`## ${heading}\n`, '| key | default | allowed | |', '|---|---|---|---|', ...rows, '')
  }
  return lines.join('\n')
}

function row(names: readonly string[], key: Definition[string]): string {
  const sentences = [
    key.documentation,
    key.noEffect && `**No effect**: ${key.noEffect}.`,
    key.isDynamic && '**Dynamic.**',
    key.isSecret && 'Errors hide its value.',
  ]
  const cells = [
    Array.from(new Set(names), (name) => `\`${name}\``).join('<br>') + (key.isOwn ? ' *' : ''),
    shownDefault(key),
    key.allowed,
    sentences.filter(Boolean).join(' '),
  ]
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`
}

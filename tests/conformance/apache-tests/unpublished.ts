// The integration tests of the clients and of Streams were not published with Apache Kafka 4.4.0.
// They are compiled from the checkout that `KAFKA_SOURCE` names.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { mustRun } from '../../harness/children.ts'

const MODULES = ['clients/clients-integration-tests', 'streams/integration-tests']

const pathOf = (javaClass: string): string => javaClass.replaceAll('.', '/')

/** The classes that no test jar in this folder has. */
export function unpublished(classes: readonly string[], jars: string): string[] {
  const testJars = readdirSync(jars)
    .filter((name) => name.endsWith('-test.jar'))
    .map((name) => readFileSync(join(jars, name)))
  // The names of a jar's files are not compressed. Each follows a length that ends with a zero.
  return classes.filter((name) => !testJars.some((jar) => jar.includes(`\0${pathOf(name)}.class`)))
}

/** Compiles them and what they use into `folder`. Throws if the checkout lacks one. */
export async function compileTests(
  classes: readonly string[],
  { checkout, jars, folder }: { checkout: string; jars: string; folder: string },
): Promise<void> {
  const roots = MODULES.map((module) => join(checkout, module, 'src/test/java'))
  const files = classes.map((name) => {
    const file = roots.map((root) => join(root, `${pathOf(name)}.java`)).find(existsSync)
    if (file === undefined) throw new Error(`KAFKA_SOURCE names ${checkout}, which has no ${name}`)
    return file
  })
  const paths = ['-cp', `${jars}/*`, '-sourcepath', roots.join(':'), '-d', folder]
  await mustRun('javac', ['-nowarn', '-proc:none', ...paths, ...files], { timeoutMs: 300_000 })
}

import { cpSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { present } from '@samsa/stdx'
import { cacheDir, kafkaJars, repositoryDir } from '../../harness/artifacts.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { canaryUser, connectors, entities, install, mistakes, upgrade } from './chart-scenes.ts'
import { buildImage, VERSION } from './image-build.ts'
import {
  attempt,
  installKubernetes,
  loadImage,
  shell,
  startKubernetes,
  stopContainers,
  WORK,
} from './kubernetes-cluster.ts'
import { maintenance, ownCluster, scaling } from './pool-scenes.ts'
import { strimziFiles } from './strimzi-files.ts'
import { convertedCluster, installOperator, strimzisSamples } from './strimzi-scenes.ts'
import { installOpenTofu, terraformModule } from './terraform-scene.ts'

const REPOSITORY = 'localhost/samsa'
const SHORT = [install, entities, canaryUser, connectors, upgrade]
const ALL = [...SHORT, mistakes, ownCluster, scaling, maintenance]

/**
 * `SCENES=install,ownCluster,scaling` runs only these. A scene needs the cluster and the users that
 * earlier ones create.
 */
function chosenScenes(nightly: boolean): typeof ALL {
  const names = process.env['SCENES']?.split(',')
  return (
    names?.map((name) =>
      present(
        ALL.find((scene) => scene.name === name),
        `a scene ${name}`,
      ),
    ) ?? (nightly ? ALL : SHORT)
  )
}

type Scene = (log: Transcript) => Promise<void>

/** A suite that runs scenes in a new Kubernetes, which has the image. */
function inKubernetes(
  name: string,
  scenes: (nightly: boolean) => readonly Scene[],
  download: () => Promise<unknown>,
): Omit<Suite, 'title'> {
  // Another suite may build its image while this one loads it.
  const image = join(cacheDir, `image-of-${name}`)
  return {
    name,
    ownNode: true,
    async isolateAfter() {
      await installKubernetes()
      await download()
      rmSync(image, { recursive: true, force: true })
      await buildImage(`oci:${image}:${VERSION}`)
    },
    async run({ log, nightly }) {
      await startKubernetes()
      try {
        await loadImage(image, REPOSITORY)
        await shell(`ctr -n k8s.io images tag ${REPOSITORY}:${VERSION} ${REPOSITORY}:next`)
        symlinkSync(join(repositoryDir, 'deploy'), join(WORK, 'deploy'))
        Object.assign(process.env, {
          REPOSITORY,
          NEW_TAG: 'next',
          PATH: `${join(repositoryDir, 'node_modules/.bin')}:${process.env['PATH']}`,
        })
        for (const scene of scenes(nightly)) {
          if (log.verbose) console.error(`--- ${scene.name}`)
          await scene(log)
        }
      } catch (error) {
        log.note(
          (
            await attempt(
              'kubectl get samsa,pods -o wide; kubectl logs -l app.kubernetes.io/component=operator --tail 30',
            )
          ).stdout,
        )
        throw error
      } finally {
        const keep = process.env['KEEP_NODES']
        if (keep) cpSync('/var/log', join(keep, 'kubernetes'), { recursive: true })
        await stopContainers()
      }
    },
  }
}

export const kubernetes: Suite = {
  title: 'docs/operate/kubernetes.md: the chart and the operator in Kubernetes',
  ...inKubernetes('kubernetes', chosenScenes, kafkaJars),
}

export const strimzi: Suite = {
  title: "docs/operate/strimzi.md: converted files of Strimzi in Samsa's operator",
  ...inKubernetes(
    'strimzi',
    () => [installOperator, convertedCluster, strimzisSamples],
    strimziFiles,
  ),
}

export const terraform: Suite = {
  title: 'docs/operate/terraform.md: the module with OpenTofu in Kubernetes',
  ...inKubernetes('terraform', () => [terraformModule], installOpenTofu),
}

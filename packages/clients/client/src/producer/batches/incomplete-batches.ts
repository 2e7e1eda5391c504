import { Unfinished } from '../unfinished.ts'
import type { ProducerBatch } from './producer-batch.ts'

/** Kafka's IncompleteBatches: the batches without an outcome. */
export class IncompleteBatches extends Unfinished<ProducerBatch> {}

import type { Target } from '../../tests/harness/nodes.ts'
import type { Generator } from './generator.ts'
import type { Measures, Session, SessionOptions } from './session.ts'

/** A workload that is measured on both brokers. */
export interface Row<On extends Session = Session> {
  name: string
  title: string
  /** It runs whenever another row of its setup does. */
  isImplied?: boolean
  run(session: On): Promise<Measures>
}

/** Rows that run one after the other on the same nodes. */
export interface Setup<On extends Session = Session> {
  name: string
  /** The sections of results.md that have its figures. */
  sections: readonly string[]
  /** The broker and the generator may use all cores. */
  isUnpinned?: boolean
  open(target: Target, generator: Generator, options: SessionOptions): Promise<On>
  rows: readonly Row<On>[]
}

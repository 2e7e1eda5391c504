// The adapter for a judge that compares scenarios with what Java's TopologyTestDriver produced.
export { run } from '../../packages/streams/test/scenarios/run.ts'

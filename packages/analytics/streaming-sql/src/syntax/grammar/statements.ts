import { EOF } from 'chevrotain'
import type { IOrAlt } from 'chevrotain'
import { SqlError } from '../../sql-error.ts'
import type { Expression } from '../expression.ts'
import { checkUnique } from '../literals.ts'
import type { ColumnDefinition, Listing, Property, SourceKind, Statement } from '../statement.ts'
import { endOf, isName, NAMES, Text, unquote } from '../tokens.ts'
import { present } from './base.ts'
import type { GrammarRule } from './base.ts'
import { QueryGrammar } from './queries.ts'

type WithoutText<Each> = Each extends unknown ? Omit<Each, 'text'> : never
type Body = WithoutText<Statement>

const EXTENDED_LISTINGS: Listing[] = ['STREAMS', 'TABLES', 'TOPICS', 'ALL TOPICS', 'QUERIES']
const PLAIN_LISTINGS: Listing[] = [
  'TYPES',
  'FUNCTIONS',
  'CONNECTORS',
  'SOURCE CONNECTORS',
  'SINK CONNECTORS',
  'CONNECTOR PLUGINS',
  'PROPERTIES',
  'VARIABLES',
]

/** The whole language. */
export class StatementGrammar extends QueryGrammar {
  constructor() {
    super()
    this.performSelfAnalysis()
  }

  readonly statement: GrammarRule<Statement> = this.RULE('statement', () => {
    const at = this.here()
    const start = this.LA(1).startOffset
    const body = this.SUBRULE(this.#body)
    this.has(';')
    return { ...body, text: this.text.slice(start, endOf(this.LA(0))), at }
  })

  readonly #body: GrammarRule<Body> = this.RULE('body', () => {
    const rule = (word: string, rest: GrammarRule<Body>): IOrAlt<Body> =>
      this.on(word, () => this.SUBRULE(rest))
    const control = (action: 'PAUSE' | 'RESUME' | 'TERMINATE'): IOrAlt<Body> =>
      this.on(action, () => {
        return { kind: 'control-query', action, ...present({ id: this.SUBRULE(this.#queryId) }) }
      })
    const variable = (): string => this.token(NAMES.new).image
    return this.either<Body>([
      { ALT: () => ({ kind: 'query', query: this.SUBRULE(this.query) }) },
      rule('CREATE', this.#create),
      rule('INSERT INTO', this.#insert),
      rule('DROP', this.#drop),
      rule('ALTER', this.#alter),
      rule('SHOW', this.#show),
      rule('LIST', this.#show),
      rule('DESCRIBE', this.#describe),
      rule('EXPLAIN', this.#explain),
      rule('PRINT', this.#print),
      rule('ASSERT', this.#assert),
      control('PAUSE'),
      control('RESUME'),
      control('TERMINATE'),
      this.on('SET', () => ({ kind: 'set', name: this.string(), value: this.#assignedString() })),
      this.on('UNSET', () => ({ kind: 'set', name: this.string() })),
      this.on('DEFINE', () => ({
        kind: 'define',
        name: variable(),
        value: this.#assignedString(),
      })),
      this.on('UNDEFINE', () => ({ kind: 'define', name: variable() })),
      this.on('RUN SCRIPT', () => ({ kind: 'run-script', path: this.string() })),
    ])
  })

  #assignedString(): string {
    this.take('=')
    return this.string()
  }

  readonly #queryId = this.RULE('queryId', (): string | undefined =>
    this.OR([this.on('ALL', () => undefined), { ALT: () => this.name('query') }]),
  )

  #sourceKind(): SourceKind {
    return this.oneOf('STREAM', 'TABLE')
  }

  #ifNotExists(): boolean {
    return this.has('IF NOT EXISTS', () => !this.isSecond('(', 'WITH', 'AS'))
  }

  #ifExists(): boolean {
    return this.has('IF EXISTS', () => !this.isSecond(';', 'DELETE'))
  }

  readonly #create = this.RULE('create', (): Body => {
    const type = (): Body => {
      const ifNotExists = this.#ifNotExists()
      const name = this.name('new')
      this.take('AS')
      return { kind: 'create-type', name, type: this.SUBRULE(this.type), ifNotExists }
    }
    const connector = (direction: 'SOURCE' | 'SINK'): Body => {
      const ifNotExists = this.#ifNotExists()
      const name = this.name('new')
      this.take('WITH')
      const properties = this.SUBRULE(this.#properties)
      return { kind: 'create-connector', type: direction, name, ifNotExists, properties }
    }
    const source = (orReplace: boolean, isReadOnly: boolean): Body =>
      this.SUBRULE(this.#createSource, { ARGS: [orReplace, isReadOnly] })
    return this.OR([
      { ALT: () => source(false, false) },
      this.on('OR REPLACE', () => source(true, this.has('SOURCE'))),
      this.on('TYPE', type),
      this.on('SINK CONNECTOR', () => connector('SINK')),
      this.on('SOURCE', () =>
        this.OR1([
          this.on('CONNECTOR', () => connector('SOURCE')),
          { ALT: () => source(false, true) },
        ]),
      ),
    ])
  })

  readonly #createSource = this.RULE(
    'createSource',
    (orReplace: boolean, isReadOnly: boolean): Body => {
      const sourceKind = this.#sourceKind()
      const ifNotExists = this.#ifNotExists()
      const name = this.#newSourceName()
      const columns = this.OPTION(() => this.SUBRULE(this.#columns)) ?? []
      const creation = { sourceKind, name, orReplace, ifNotExists, properties: this.#with() }
      const mayHaveQuery = (): boolean => columns.length === 0 && !isReadOnly
      const query = this.after('AS', () => this.SUBRULE(this.query), mayHaveQuery)
      if (query) return { kind: 'create-as', ...creation, query }
      return { kind: 'create-source', ...creation, isReadOnly, columns }
    },
  )

  /** The name becomes a part of the names of topics and stores. */
  #newSourceName(): string {
    const at = this.here()
    const name = this.name('new')
    if (this.RECORDING_PHASE || /^[\w-]{1,150}$/.test(name)) return name
    throw new SqlError(`A stream or table cannot have the name '${name}'.`, {
      at,
      suggestion: "Use at most 150 letters, digits, '_' and '-'.",
    })
  }

  readonly #columns = this.RULE('columns', (): ColumnDefinition[] => {
    const columns = this.parenthesized(() => this.list(() => this.SUBRULE(this.#column)))
    this.ACTION(() => checkUnique(columns, 'column'))
    return columns
  })

  readonly #column = this.RULE('column', (): ColumnDefinition => {
    const column = { at: this.here(), name: this.name('new'), type: this.SUBRULE(this.type) }
    const header = (): string => this.parenthesized(() => this.string())
    const role = this.OPTION(() =>
      this.either<Pick<ColumnDefinition, 'role' | 'header'>>([
        { ALT: () => ({ role: this.oneOf('KEY', 'PRIMARY KEY', 'HEADERS') }) },
        this.on('HEADER', () => ({ role: 'HEADER', header: header() })),
      ]),
    )
    return { ...column, role: 'value', ...role }
  })

  #with(): Property[] {
    return this.after('WITH', () => this.SUBRULE(this.#properties)) ?? []
  }

  readonly #properties = this.RULE('properties', (): Property[] => {
    const property = (): Property => {
      const at = this.here()
      const name = this.OR([{ ALT: () => this.name('property') }, { ALT: () => this.string() }])
      this.take('=')
      return { name, value: this.SUBRULE(this.literal), at }
    }
    const properties = this.parenthesized(() => this.list(property))
    this.ACTION(() => checkUnique(properties, 'property'))
    return properties
  })

  readonly #insert = this.RULE('insert', (): Body => {
    const name = this.name('source')
    const query = (): Body => {
      return {
        kind: 'insert-query',
        name,
        properties: this.#with(),
        query: this.SUBRULE(this.query),
      }
    }
    return this.either<Body>([
      { ALT: query },
      { ALT: () => ({ kind: 'insert-values', name, ...this.#row('VALUES') }) },
    ])
  })

  /** `(a, b) VALUES (1, 2)`, where the names can be left out. */
  #row(keyword: 'VALUES' | 'KEY'): { columns: string[]; values: Expression[] } {
    const columns = this.OPTION(() => this.SUBRULE(this.#columnNames)) ?? []
    this.take(keyword)
    return { columns, values: this.SUBRULE(this.#values) }
  }

  readonly #columnNames = this.RULE('columnNames', (): string[] => {
    const column = () => ({ at: this.here(), name: this.name('column') })
    const columns = this.parenthesized(() => this.list(column))
    this.ACTION(() => checkUnique(columns, 'column'))
    return columns.map(({ name }) => name)
  })

  readonly #values = this.RULE('values', (): Expression[] =>
    this.parenthesized(() => this.list(() => this.SUBRULE(this.expression))),
  )

  readonly #drop = this.RULE('drop', (): Body => {
    const source = (): Body => ({
      kind: 'drop-source',
      sourceKind: this.#sourceKind(),
      ifExists: this.#ifExists(),
      name: this.name('source'),
      deletesTopic: this.has('DELETE TOPIC'),
    })
    const named = (meaning: 'type' | 'new') => ({
      ifExists: this.#ifExists(),
      name: this.name(meaning),
    })
    return this.either<Body>([
      { ALT: source },
      this.on('TYPE', () => ({ kind: 'drop-type', ...named('type') })),
      this.on('CONNECTOR', () => ({ kind: 'drop-connector', ...named('new') })),
    ])
  })

  readonly #alter = this.RULE('alter', (): Body => {
    const added = (): ColumnDefinition => {
      this.take('ADD')
      this.has('COLUMN')
      return this.SUBRULE(this.#column)
    }
    const source = (): Body => ({
      kind: 'alter-source',
      sourceKind: this.#sourceKind(),
      name: this.name('source'),
      added: this.list(added),
    })
    const system = (): Body => {
      return { kind: 'alter-system', name: this.string(), value: this.#assignedString() }
    }
    return this.OR([{ ALT: source }, this.on('SYSTEM', system)])
  })

  readonly #show = this.RULE('show', (): Body => {
    const listing = (what: Listing, canExtend: boolean): IOrAlt<Body> =>
      this.on(what, () => ({ kind: 'show', what, isExtended: canExtend && this.has('EXTENDED') }))
    return this.OR([
      ...EXTENDED_LISTINGS.map((what) => listing(what, true)),
      ...PLAIN_LISTINGS.map((what) => listing(what, false)),
    ])
  })

  readonly #describe = this.RULE('describe', (): Body => {
    const isExtended = (): boolean => this.has('EXTENDED')
    const isNameAfter = (): boolean => isName(this.LA(2)) && !this.isSecond('EXTENDED')
    const isNotSource = (): boolean => !this.isSecond(';', 'EXTENDED')
    const all = (sourceKind: SourceKind): Body => {
      return { kind: 'describe-sources', sourceKind, isExtended: isExtended() }
    }
    const routine = (): Body => {
      return { kind: 'describe-function', name: this.name('function').toUpperCase() }
    }
    const connector = (): Body => ({ kind: 'describe-connector', name: this.name('new') })
    const source = (): Body => {
      const isEarly = this.has('EXTENDED', isNameAfter)
      const name = this.name('source')
      return { kind: 'describe-source', name, isExtended: isExtended() || isEarly }
    }
    return this.OR([
      this.on('STREAMS', () => all('STREAM')),
      this.on('TABLES', () => all('TABLE')),
      this.on('FUNCTION', routine, isNotSource),
      this.on('CONNECTOR', connector, isNotSource),
      { ALT: source },
    ])
  })

  readonly #explain = this.RULE('explain', (): Body => {
    const isOneWord = (): boolean => this.LA(2).tokenType === EOF || this.isSecond(';')
    const statement = (): Statement => this.nested(() => this.SUBRULE(this.statement))
    return this.either<Body>([
      { GATE: isOneWord, ALT: () => ({ kind: 'explain-query', id: this.name('query') }) },
      { ALT: () => ({ kind: 'explain', statement: statement() }) },
    ])
  })

  /** Topics and subjects keep their case without quotes. */
  readonly #topic = this.RULE('topic', (): string => {
    const token = this.OR([{ ALT: () => this.token(NAMES.topic) }, { ALT: () => this.token(Text) }])
    return this.ACTION(() => unquote(token))
  })

  readonly #print = this.RULE('print', (): Body => {
    const count = (): number => this.count()
    const topic = this.SUBRULE(this.#topic)
    const fromBeginning = this.has('FROM BEGINNING')
    const interval = this.OPTION(() =>
      this.OR([this.on('INTERVAL', count), this.on('SAMPLE', count)]),
    )
    const limit = this.after('LIMIT', count)
    return { kind: 'print', topic, fromBeginning, ...present({ interval, limit }) }
  })

  readonly #assert = this.RULE('assert', (): Body => {
    const existence = (exists: boolean): Body => this.SUBRULE(this.#existence, { ARGS: [exists] })
    const source = (): Body => ({
      kind: 'assert-source',
      sourceKind: this.#sourceKind(),
      name: this.name('source'),
      columns: this.OPTION1(() => this.SUBRULE(this.#columns)) ?? [],
      properties: this.#with(),
    })
    const record = (keyword: 'VALUES' | 'KEY') => ({
      name: this.name('source'),
      ...this.#row(keyword),
    })
    return this.either<Body>([
      { ALT: () => existence(true) },
      this.on('NOT EXISTS', () => existence(false)),
      this.on('VALUES', () => ({ kind: 'assert-values', ...record('VALUES') })),
      this.on('NULL VALUES', () => ({ kind: 'assert-tombstone', ...record('KEY') })),
      { ALT: source },
    ])
  })

  readonly #existence = this.RULE('existence', (exists: boolean): Body => {
    const topic = (): Body => {
      return {
        kind: 'assert-topic',
        exists,
        topic: this.SUBRULE(this.#topic),
        properties: this.#with(),
      }
    }
    const schema = (): Body => {
      const subject = this.after('SUBJECT', () => this.SUBRULE(this.#topic))
      const id = this.after('ID', () => this.count())
      return { kind: 'assert-schema', exists, ...present({ subject, id }) }
    }
    const body = this.OR([this.on('TOPIC', topic), this.on('SCHEMA', schema)])
    const timeoutMs = this.after('TIMEOUT', () => this.SUBRULE(this.duration))
    return { ...body, ...present({ timeoutMs }) }
  })
}

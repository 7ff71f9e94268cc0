/**
 * Statements and expressions of ClickHouse's dialect.
 *
 * Almost every keyword is also an identifier somewhere. freeWord may stand for any identifier and for an alias without
 * AS; clauseWord begins a clause after an expression, so it is an identifier but no alias without AS; reservedWord is
 * an identifier only where nothing else can stand (after AS, after a dot, as a column's name in its definition).
 */
parser grammar SqlParserGrammar;

options {
    tokenVocab = SqlLexer;
}

query: statement outputClause* EOF;

// The statements about access are read by AccessReader; this is what may follow them.
queryEnd: outputClause* EOF;

expressionText: aliasedExpression EOF;

typeText: typeName EOF;

outputClause
    : FORMAT identifier # outputFormat
    | SETTINGS settingList # outputSettings
    ;

statement
    : selectUnion # selectStatement
    | insert # insertStatement
    | createDatabase # createDatabaseStatement
    | createTable # createTableStatement
    | createDictionary # createDictionaryStatement
    | createView # createViewStatement
    | createMaterializedView # createMaterializedViewStatement
    | CREATE (OR REPLACE FUNCTION | FUNCTION ifNotExists?) identifier onCluster? AS expression # createFunction
    | DROP FUNCTION ifExists? identifier onCluster? # dropFunction
    | createNamedCollection # createNamedCollectionStatement
    | DROP NAMED COLLECTION ifExists? identifier onCluster? # dropNamedCollection
    | ALTER NAMED COLLECTION ifExists? identifier onCluster?
        (SET collectionEntry (COMMA collectionEntry)* deletedKeys? | deletedKeys) # alterNamedCollection
    | DROP TEMPORARY? entityKind ifExists? qualifiedName (COMMA qualifiedName)* onCluster? syncClause? # drop
    | DETACH entityKind ifExists? qualifiedName onCluster? PERMANENTLY? syncClause? # detach
    | ATTACH entityKind ifNotExists? qualifiedName onCluster? # attach
    | TRUNCATE TABLE? ifExists? qualifiedName onCluster? syncClause? # truncate
    | RENAME (TABLE | DICTIONARY)? renamePair (COMMA renamePair)* onCluster? # rename
    | EXCHANGE TABLES qualifiedName AND qualifiedName onCluster? # exchange
    | UNDROP TABLE qualifiedName uuidClause? onCluster? # undrop
    | OPTIMIZE TABLE? qualifiedName onCluster? (PARTITION partition)? FINAL? (deduplicate | CLEANUP)? # optimize
    | ALTER TABLE qualifiedName onCluster? alterItem (COMMA alterItem)* # alterTable
    | CREATE INDEX ifNotExists? identifier ON qualifiedName onCluster? indexBody # createIndex
    | DROP INDEX ifExists? identifier ON qualifiedName onCluster? # dropIndex
    | DELETE FROM qualifiedName onCluster? (IN PARTITION partition)? WHERE aliasedExpression # deleteFrom
    | UPDATE qualifiedName onCluster? SET assignment (COMMA assignment)* (IN PARTITION partition)? WHERE aliasedExpression # updateSet
    | backupStatement # aboutBackups
    | USE identifier # use
    | SET settingList # set
    | SHOW FULL? TEMPORARY? TABLES ((FROM | IN) identifier)? showFilter? # showTables
    | SHOW DATABASES showFilter? # showDatabases
    | SHOW CREATE (TABLE | VIEW | DICTIONARY | DATABASE)? qualifiedName # showCreate
    | SHOW EXTENDED? FULL? (COLUMNS | FIELDS) (FROM | IN) qualifiedName ((FROM | IN) identifier)? showFilter? # showColumns
    | SHOW (TABLE | VIEW | DICTIONARY | DATABASE) qualifiedName # showCreate
    | SHOW DICTIONARIES ((FROM | IN) identifier)? showFilter? # showDictionaries
    | SHOW CHANGED SETTINGS showFilter? # showChangedSettings
    | SHOW (SETTING | CLUSTER) (identifier | STRING) # showNamed
    | SHOW EXTENDED? subject=identifier (FROM | IN) qualifiedName ((FROM | IN) database=identifier)? (WHERE aliasedExpression)? # showIndexes
    | SHOW identifier showFilter? # showOther
    | (DESCRIBE | DESC) TABLE? (tableItem | selectUnion) # describe
    | EXISTS TEMPORARY? (TABLE | VIEW | DICTIONARY | DATABASE)? qualifiedName # exists
    | EXPLAIN explainKind? settingList? statement # explain
    | KILL (QUERY | MUTATION) onCluster? WHERE aliasedExpression (SYNC | ASYNC | TEST)? # kill
    | CHECK TABLE qualifiedName partChoice? # checkTable
    | SYSTEM systemWord+ # system
    | jobStatement # aboutJob
    ;

jobStatement
    : REBUILD TABLE qualifiedName (COMMIT | ROLLBACK) # endRebuild
    | REBUILD TABLE qualifiedName (MODIFY COLUMN columnName typeName COMMA?)* storageClause* # rebuild
    | REPROCESS MATERIALIZED? VIEW qualifiedName PARTITION partition (COMMA PARTITION partition)* CASCADE? # reprocess
    | CANCEL JOB STRING # cancelJob
    ;

// ---------------------------------------------------------------------------------------------------- parts of names

ifExists: IF EXISTS;

ifNotExists: IF NOT EXISTS;

onCluster: ON CLUSTER (identifier | STRING);

syncClause: SYNC | NO DELAY;

uuidClause: UUID STRING;

entityKind: TABLE | VIEW | MATERIALIZED VIEW | DICTIONARY | DATABASE;

qualifiedName: namePart (DOT anyName)?;

namePart: identifier | parameter;

anyName: anyIdentifier | parameter;

renamePair: ifExists? qualifiedName TO qualifiedName;

deduplicate: DEDUPLICATE CLEANUP? (BY expressionList)?;

showFilter: (NOT? (LIKE | ILIKE) STRING | WHERE aliasedExpression) (LIMIT expression)? | LIMIT expression;

explainKind: AST | SYNTAX | PLAN | PIPELINE | ESTIMATE;

systemWord: anyIdentifier | STRING | NUMBER | DOT | COMMA;

// ------------------------------------------------------------------------------------------------------------ INSERT

insert: INSERT INTO TABLE? (FUNCTION functionCall (PARTITION BY expression)? | qualifiedName) insertColumns? settingsClause? insertSource;

insertColumns: LPAREN insertColumn (COMMA insertColumn)* COMMA? RPAREN | LPAREN RPAREN;

insertColumn: STAR EXCEPT (LPAREN columnName (COMMA columnName)* RPAREN | columnName) | STAR | columnName;

insertSource
    : VALUES # insertValues
    | FORMAT identifier # insertFormat
    | selectUnion # insertSelect
    ;

// ------------------------------------------------------------------------------------------------------------ CREATE

createDatabase: CREATE DATABASE ifNotExists? qualifiedName onCluster? (ENGINE EQUALS? engine | SETTINGS settingList | COMMENT STRING)*;

createTable
    : (CREATE (OR REPLACE)? | REPLACE) TEMPORARY? TABLE ifNotExists? qualifiedName uuidClause? onCluster?
        tableElements? storageClause* (EMPTY? AS selectUnion (COMMENT STRING)? | EMPTY? AS (functionCall | qualifiedName) storageClause*)?
    ;

createView: CREATE (OR REPLACE)? definer* VIEW ifNotExists? qualifiedName uuidClause? onCluster? tableElements? (definer | COMMENT STRING)*
        AS selectUnion (COMMENT STRING)?;

createMaterializedView
    : CREATE (OR REPLACE definer* MATERIALIZED VIEW | definer* MATERIALIZED VIEW ifNotExists?) qualifiedName uuidClause? onCluster? refresh?
        (TO qualifiedName)? tableElements? (storageClause | POPULATE | EMPTY | definer)* AS selectUnion (COMMENT STRING)?
    ;

createDictionary
    : CREATE (OR REPLACE)? DICTIONARY ifNotExists? qualifiedName uuidClause? onCluster?
        LPAREN dictionaryAttribute (COMMA dictionaryAttribute)* COMMA? RPAREN
        PRIMARY KEY (columnName (COMMA columnName)* | LPAREN columnName (COMMA columnName)* RPAREN) (dictionaryClause | definer)*
        (COMMENT STRING)?
    ;

dictionaryAttribute: columnName typeName (DEFAULT absent=expression)? (EXPRESSION computed=expression)? identifier*;

dictionaryClause: anyIdentifier LPAREN dictionaryWord* RPAREN;

dictionaryWord: dictionaryClause | anyIdentifier | STRING | NUMBER | EQUALS | COMMA;

refresh
    : REFRESH (EVERY period=refreshInterval (OFFSET shift=refreshInterval)? | AFTER period=refreshInterval)?
        (RANDOMIZE FOR spread=refreshInterval)? (DEPENDS ON qualifiedName (COMMA qualifiedName)*)? (SETTINGS settingList)?
        (APPEND | incremental)?
    ;

incremental: INCREMENTAL (IMMUTABLE WHERE expression)? (TO qualifiedName)?;

refreshInterval: (NUMBER identifier)+;

definer: DEFINER EQUALS? (anyName | STRING) | SQL SECURITY identifier;

createNamedCollection
    : CREATE NAMED COLLECTION ifNotExists? identifier onCluster? AS collectionEntry (COMMA collectionEntry)*;

deletedKeys: DELETE collectionKey (COMMA collectionKey)*;

collectionKey: identifier (DOT identifier)*;

collectionEntry: collectionKey EQUALS literal (NOT? OVERRIDABLE)?;

tableElements: LPAREN tableElement (COMMA tableElement)* COMMA? RPAREN | LPAREN RPAREN;

// A column may be called like any of these words, so they are tried first.
tableElement
    : PRIMARY KEY aliasedExpression # primaryKeyElement
    | INDEX identifier indexBody # indexElement
    | CONSTRAINT constraintBody # constraintElement
    | PROJECTION projectionBody # projectionElement
    | columnDefinition # columnElement
    ;

indexBody: aliasedExpression TYPE indexType (GRANULARITY NUMBER)?;
constraintBody: identifier (CHECK | ASSUME) aliasedExpression;
projectionBody: identifier (LPAREN selectUnion RPAREN | INDEX aliasedExpression TYPE indexType) (WITH SETTINGS LPAREN settingList RPAREN)?;
indexType: identifier (LPAREN expressionList? RPAREN)?;

columnDefinition: columnName typeName? columnClause*;

columnClause
    : NOT? NULL # columnNullability
    | (DEFAULT | MATERIALIZED | ALIAS) expression # columnDefault
    | EPHEMERAL expression? # columnEphemeral
    | COMMENT STRING # columnComment
    | CODEC LPAREN expressionList RPAREN # columnCodec
    | TTL expression # columnTtl
    | PRIMARY KEY # columnPrimaryKey
    ;

columnName: anyIdentifier (DOT anyIdentifier)*;

storageClause
    : ENGINE EQUALS? engine # engineClause
    | PARTITION BY aliasedExpression # partitionByClause
    | ORDER BY aliasedExpression # orderByKeyClause
    | PRIMARY KEY aliasedExpression # primaryKeyClause
    | SAMPLE BY aliasedExpression # sampleByClause
    | TTL ttlElement (COMMA ttlElement)* # ttlClause
    | SETTINGS settingList # storageSettings
    | COMMENT STRING # storageComment
    ;

ttlElement
    : expression (ttlGrouping | RECOMPRESS CODEC LPAREN expressionList RPAREN | (DELETE | TO identifier (IF EXISTS)? STRING)? (WHERE aliasedExpression)?)
    ;

ttlGrouping: GROUP BY expression (COMMA expression)* (SET assignment (COMMA assignment)*)?;

engine: anyIdentifier (LPAREN expressionList? RPAREN)?;

settingsClause: SETTINGS settingList;

settingList: setting (COMMA setting)*;

setting: identifier EQUALS (literal | DEFAULT | LBRACE (settingEntry (COMMA settingEntry)*)? RBRACE);

settingEntry: STRING COLON STRING;

// ------------------------------------------------------------------------------------------------------------- ALTER

alterItem: alterAction | LPAREN alterAction RPAREN;

alterAction
    : ADD INDEX ifNotExists? identifier indexBody columnPlace? # addIndex
    | ADD CONSTRAINT ifNotExists? constraintBody # addConstraint
    | ADD PROJECTION ifNotExists? projectionBody columnPlace? # addProjection
    | DROP (INDEX | CONSTRAINT | PROJECTION) ifExists? identifier # dropElement
    | (MATERIALIZE | CLEAR) (INDEX | PROJECTION) ifExists? identifier (IN PARTITION partition)? # rewriteIndex
    | ADD COLUMN? ifNotExists? columnDefinition columnPlace? # addColumn
    | DROP COLUMN? ifExists? columnName # dropColumn
    | CLEAR COLUMN? ifExists? columnName (IN PARTITION partition)? # clearColumn
    | RENAME COLUMN? ifExists? columnName TO columnName # renameColumn
    | COMMENT COLUMN? ifExists? columnName STRING # commentColumn
    | (MODIFY | ALTER) COLUMN? ifExists? columnName REMOVE columnProperty # removeColumnProperty
    | MODIFY TTL ttlElement (COMMA ttlElement)* # modifyTtl // before modifyColumn, which would read a column named TTL
    | MODIFY securityChange definer? # modifySecurity // likewise
    | MODIFY COLUMN? ifExists? columnDefinition columnPlace? # modifyColumn
    | ALTER COLUMN? ifExists? columnName TYPE typeName columnClause* columnPlace? # alterColumnType
    | MODIFY SETTING settingList # modifySetting
    | RESET SETTING identifier (COMMA identifier)* # resetSetting
    | MODIFY QUERY selectUnion # modifyQuery
    | MODIFY refresh # modifyRefresh
    | MODIFY COMMENT STRING # modifyComment
    | MODIFY ORDER BY aliasedExpression # modifyOrderBy
    | REMOVE TTL # removeTtl
    | MATERIALIZE TTL (IN PARTITION partition)? # materializeTtl
    | MATERIALIZE COLUMN columnName (IN PARTITION partition)? # materializeColumn
    | APPLY DELETED MASK (IN PARTITION partition)? # applyDeletedMask
    | DROP PART STRING # dropPart
    | DROP PARTITION partition # dropPartition
    | partitionCommand # alterPartition
    | DELETE (IN PARTITION partition)? WHERE aliasedExpression # deleteRows
    | UPDATE assignment (COMMA assignment)* (IN PARTITION partition)? WHERE aliasedExpression # updateRows
    ;

// Without the equals sign, MODIFY definer String would be no change of a column any more.
securityChange: DEFINER EQUALS (anyName | STRING) | SQL SECURITY identifier;

partitionCommand
    : DETACH partChoice # detachParts
    | ATTACH partChoice # attachParts
    | DROP DETACHED partChoice # dropDetached
    | (ATTACH | REPLACE) PARTITION partition FROM qualifiedName # copyPartition
    | MOVE PARTITION partition TO TABLE qualifiedName # movePartition
    | MOVE partChoice TO identifier STRING # moveToStorage
    | FREEZE (PARTITION partition)? (WITH NAME STRING)? # freeze
    | UNFREEZE (PARTITION partition)? WITH NAME STRING # unfreeze
    ;

partChoice: PART STRING | PARTITION partition;

columnPlace: FIRST | AFTER columnName;

columnProperty: DEFAULT | MATERIALIZED | ALIAS | COMMENT | CODEC | TTL;

assignment: columnName EQUALS expression;

partition: ALL | ID STRING | expression;

// ------------------------------------------------------------------------------------------------------------ BACKUP

backupStatement
    : BACKUP backupElement (COMMA backupElement)* onCluster? TO backupClause # backup
    | RESTORE backupElement (COMMA backupElement)* onCluster? FROM backupClause # restore
    | SHOW BACKUPS (FROM backupClause)? # showBackups
    | CHECK BACKUP backupClause # checkBackup
    | DROP BACKUP ifExists? backupClause # dropBackup
    ;

backupElement
    : (TEMPORARY? TABLE | VIEW | DICTIONARY) qualifiedName (AS qualifiedName)?
        ((PARTITION | PARTITIONS) partition (COMMA partition)*?)? # backupTable
    | DATABASE namePart (AS namePart)? exceptTables? # backupDatabase
    | ALL (EXCEPT (DATABASE | DATABASES) namePart (COMMA namePart)*?)? exceptTables? # backupAll
    ;

// The lists of an element are not greedy: ALL after a comma begins the next element.
exceptTables: EXCEPT (TABLE | TABLES) qualifiedName (COMMA qualifiedName)*?;

backupClause: backupPlace backupOption*;

backupPlace: anyIdentifier (LPAREN (expression (COMMA expression)*)? RPAREN)?;

backupOption: SETTINGS backupSetting (COMMA backupSetting)* | SYNC | ASYNC;

backupSetting: setting | identifier EQUALS backupPlace;

// ------------------------------------------------------------------------------------------------------------ SELECT

selectUnion: selectMember (setOperator selectMember)*;

setOperator: op=(UNION | EXCEPT | INTERSECT) (ALL | DISTINCT)?;

selectMember: select | LPAREN selectUnion RPAREN;

select
    : withClause? SELECT (distinctOn | DISTINCT | ALL)? top? selectList (FROM tables)? (PREWHERE prewhere=aliasedExpression)?
        (WHERE where=aliasedExpression)? groupBy? (HAVING having=aliasedExpression)?
        (WINDOW namedWindow (COMMA namedWindow)*)? (QUALIFY qualify=aliasedExpression)?
        (ORDER BY orderElement (COMMA orderElement)* interpolate?)? limitClause* settingsClause?
    ;

distinctOn: DISTINCT ON LPAREN expressionList RPAREN;
top: TOP NUMBER (WITH TIES)?;

withClause: WITH RECURSIVE?? withElement (COMMA withElement)* COMMA?;

withElement
    : identifier (LPAREN columnName (COMMA columnName)* RPAREN)? AS LPAREN selectUnion RPAREN # withQuery
    | aliasedExpression # withExpression
    ;

selectList: selectItem (COMMA selectItem)* COMMA?;

selectItem: expression (AS anyIdentifier | implicitAlias)?;

groupBy
    : GROUP BY GROUPING SETS LPAREN groupingSet (COMMA groupingSet)* RPAREN (WITH TOTALS)?
    | GROUP BY ((ROLLUP | CUBE) LPAREN expressionList RPAREN | ALL | expressionList) (WITH groupModifier)*
    | WITH TOTALS
    ;

groupingSet: LPAREN expressionList? RPAREN | aliasedExpression;

groupModifier: TOTALS | ROLLUP | CUBE;

orderElement: aliasedExpression (ASC | ASCENDING | DESC | DESCENDING)? (NULLS (FIRST | LAST))? (COLLATE STRING)? fill?;

fill
    : WITH FILL (FROM from=aliasedExpression)? (TO to=aliasedExpression)? (STEP step=aliasedExpression)?
        (STALENESS staleness=aliasedExpression)?
    ;

interpolate: INTERPOLATE (LPAREN (interpolation (COMMA interpolation)*)? RPAREN)?;

interpolation: identifier (AS expression)?;

namedWindow: identifier AS window;

window: LPAREN identifier? (PARTITION BY expressionList)? (ORDER BY orderElement (COMMA orderElement)*)? frame? RPAREN;

frame: (ROWS | RANGE | GROUPS) (BETWEEN frameEdge AND frameEdge | frameEdge);

frameEdge: CURRENT ROW | (UNBOUNDED | aliasedExpression) (PRECEDING | FOLLOWING);

limitClause
    : LIMIT expression ((COMMA | OFFSET) expression)? BY expressionList # limitBy
    | LIMIT expression ((COMMA | OFFSET) expression)? (WITH TIES)? # limit
    | OFFSET expression (ROW | ROWS)? # offset
    | FETCH (FIRST | NEXT) expression (ROW | ROWS) (ONLY | WITH TIES) # fetch
    ;

tables: tableItem tableStep*;

tableStep
    : COMMA tableItem # commaStep
    | LEFT? INNER? ARRAY JOIN selectItem (COMMA selectItem)* # arrayJoinStep
    | joinOperator tableItem joinConstraint? # joinStep
    | (PASTE | NATURAL joinSide? OUTER?) JOIN tableItem # implicitJoinStep
    ;

joinOperator
    : GLOBAL? joinStrictness? joinSide? OUTER? joinStrictness? JOIN
    | GLOBAL? CROSS JOIN
    ;

joinStrictness: ANY | ALL | ASOF | SEMI | ANTI;

joinSide: INNER | LEFT | RIGHT | FULL;

joinConstraint: ON aliasedExpression | USING (LPAREN expressionList RPAREN | expressionList);

// PASTE and NATURAL are aliases only where they cannot begin a join.
tableItem: tablePrimary (AS anyIdentifier | implicitAlias)?? columnAliases? FINAL? sample?;
columnAliases: LPAREN columnName (COMMA columnName)* RPAREN;
valuesRow: LPAREN expressionList RPAREN;

tablePrimary
    : (namePart DOT)? functionCall # functionTable
    | NULL LPAREN expressionList? RPAREN # nullTable
    | qualifiedName # namedTable
    | VIEW? LPAREN selectUnion RPAREN # subqueryTable
    | IDENTIFIER LPAREN selectUnion ELSE tablePrimary RPAREN # permittedTable
    | LPAREN VALUES valuesRow (COMMA valuesRow)* RPAREN # valuesTable
    | LPAREN EXPLAIN explainKind? settingList? selectUnion RPAREN # explainTable
    | LPAREN tables RPAREN # nestedTables
    ;

sample: SAMPLE sampleRatio (OFFSET sampleRatio)?;

sampleRatio: NUMBER (SLASH NUMBER)?;

// ------------------------------------------------------------------------------------------------------- expressions

expressionList: aliasedExpression (COMMA aliasedExpression)* COMMA?;

aliasedExpression: expression (AS anyIdentifier)?;

expression
    : lambdaParameters ARROW expression # lambda
    | disjunction (QUESTION expression COLON expression)? # conditional
    ;

lambdaParameters: identifier | LPAREN (identifier (COMMA identifier)*)? RPAREN;

disjunction: conjunction (OR conjunction)*;

conjunction: inversion (AND inversion)*;

inversion: NOT inversion | operand;

operand
    : operand TUPLE_INDEX # tupleIndex
    | operand DOT (NUMBER | anyIdentifier) # member
    | operand (DOT COLON anyIdentifier | DOT_CARET anyIdentifier | LBRACKET RBRACKET) # jsonStep
    | operand LBRACKET aliasedExpression RBRACKET # subscript
    | operand DOUBLE_COLON typeName # typeCast
    | MINUS operand # negation
    | PLUS operand # unaryPlus
    | operand op=(STAR | SLASH | PERCENT | DIV | MOD) operand # multiplication
    | operand AT identifier ZONE operand # atTimeZone
    | operand op=(PLUS | MINUS) operand # addition
    | operand CONCAT operand # concatenation
    | operand op=(EQUALS | NOT_EQUALS | LESS | LESS_OR_EQUALS | GREATER | GREATER_OR_EQUALS | SPACESHIP) operand # comparison
    | operand op=(EQUALS | NOT_EQUALS | LESS | LESS_OR_EQUALS | GREATER | GREATER_OR_EQUALS)
        (ANY | SOME | ALL) LPAREN selectUnion RPAREN # quantified
    | operand NOT? op=(LIKE | ILIKE | REGEXP) operand # matching
    | operand ESCAPE STRING # escaped
    | operand GLOBAL? NOT? IN operand # membership
    | operand NOT? BETWEEN operand AND operand # range
    | operand IS NOT? NULL # nullTest
    | operand IS NOT? (TRUE | FALSE | IDENTIFIER) # truthTest
    | operand IS NOT? DISTINCT FROM operand # distinctTest
    | primary # primaryOperand
    ;

primary
    : plainLiteral # literalPrimary
    | INTERVAL operand INTERVAL_UNIT # interval
    | INTERVAL STRING # intervalText
    | op=(DATE | TIMESTAMP) STRING # temporal
    | CASE argument=expression? (WHEN expression THEN expression)+ (ELSE otherwise=expression)? END # caseWhen
    | CAST LPAREN aliasedExpression AS typeName RPAREN # cast
    | EXTRACT LPAREN identifier FROM expression RPAREN # extract
    | SUBSTRING LPAREN expression FROM expression (FOR expression)? RPAREN # substring
    | TRIM LPAREN (BOTH | LEADING | TRAILING) expression FROM expression RPAREN # trim
    | EXISTS LPAREN selectUnion RPAREN # existsSubquery
    | VIEW LPAREN selectUnion RPAREN # viewArgument
    | (identifier DOT)* COLUMNS LPAREN (STRING | expressionList) RPAREN columnTransformer* # columnsMatcher
    | functionCall over? # call
    | (identifier DOT)* STAR columnTransformer* # asterisk
    | LPAREN selectUnion RPAREN # subquery
    | LPAREN aliasedExpression RPAREN # parenthesized
    | LPAREN (aliasedExpression (COMMA aliasedExpression)* COMMA?)? RPAREN # tuple
    | LBRACKET expressionList? RBRACKET # array
    | parameter # parameterPrimary
    | identifier # identifierPrimary
    ;

functionCall
    : functionName LPAREN arguments RPAREN (LPAREN arguments RPAREN)? (FILTER LPAREN WHERE expression RPAREN)?
        ((RESPECT | IGNORE) NULLS)?
    ;

over: OVER (identifier | window);

arguments: (DISTINCT | ALL)? expressionList?;

functionName: identifier | AND | OR | NOT | IN | LIKE | ILIKE;

columnTransformer
    : EXCEPT (STRICT? (LPAREN columnName (COMMA columnName)* RPAREN | columnName) | STRING | LPAREN STRING RPAREN) # exceptColumns
    | REPLACE (STRICT? LPAREN selectItem (COMMA selectItem)* RPAREN | selectItem) # replaceColumns
    | APPLY (LPAREN applied RPAREN | applied) # applyToColumns
    ;
applied: (identifier | LPAREN identifier RPAREN) ARROW expression | functionName (LPAREN expressionList RPAREN)?;

parameter: LBRACE anyIdentifier COLON typeName RBRACE;

literal
    : sign=(PLUS | MINUS) (NUMBER | INF | NAN) # signedNumber
    | plainLiteral # unsignedLiteral
    ;

plainLiteral
    : (NUMBER | INF | NAN) # numberLiteral
    | (STRING | HEX_STRING) # stringLiteral
    | (TRUE | FALSE) # booleanLiteral
    | NULL # nullLiteral
    ;

// ------------------------------------------------------------------------------------------------------------- types

typeName
    : NATIONAL? typeWord (PRECISION | VARYING | LARGE OBJECT | UNSIGNED | SIGNED)?
        (LPAREN (typeArgument (COMMA typeArgument)* COMMA?)? RPAREN)? (UNSIGNED | SIGNED)?
    ;

typeArgument
    : STRING (EQUALS MINUS? NUMBER)? # enumArgument
    | MINUS? NUMBER # numberArgument
    | identifier EQUALS literal # settingArgument
    | columnName typeName # fieldArgument
    | typeName # typeArgumentType
    | NULL # nullArgument
    | IDENTIFIER (REGEXP STRING | columnName) # skipArgument
    ;

typeWord
    : IDENTIFIER
    | BACKQUOTED
    | DOUBLE_QUOTED
    | ANY // the function in AggregateFunction(any, T)
    | ARRAY
    | SET
    | INTERVAL_UNIT
    | ADD | ALTER | ASSUME | AST | ASYNC | ATTACH | BOTH | CAST | CHECK | CLEANUP | CLEAR | CLUSTER | COLLECTION | COLUMN
    | COLUMNS | CONSTRAINT | CREATE | CUBE | DATABASE | DATABASES | DATE | DEDUPLICATE | DEFINER | DELAY
    | DELETE | DESCRIBE | DETACH | DICTIONARY | DROP | EMPTY | ENGINE | ESTIMATE | EVERY | EXCHANGE | EXISTS | EXPLAIN | EXPRESSION | EXTRACT | FIELDS | FOR | FUNCTION | GRANULARITY | ID | IF | INDEX | INSERT | INTERVAL | KEY | KILL
    | LAST | LEADING | MATERIALIZE | MUTATION | NAMED | NO | OPTIMIZE | OUTER | OVERRIDABLE | PART | PARTITION | PERMANENTLY
    | PIPELINE | PLAN | POPULATE | PRECISION | PROJECTION | QUERY | RECOMPRESS | REFRESH | RENAME | ROLLUP | SECURITY | SETTING | SHOW
    | SIGNED | SQL | SUBSTRING | SYNC | SYNTAX | SYSTEM | TABLE | TABLES | TEMPORARY | TEST | TIMESTAMP | TO
    | TOTALS | TRAILING | TRIM | TRUNCATE | TYPE | UNSIGNED | UPDATE | USE | UUID | VARYING | VIEW
    | CURRENT | FETCH | FILL | FOLLOWING | GROUPING | GROUPS | IGNORE | INTERPOLATE | NEXT | ONLY | PRECEDING
    | QUALIFY | RANGE | RESPECT | ROW | ROWS | SETS | STALENESS | STEP | TIES | UNBOUNDED | WINDOW
    | NATURAL | PASTE | RECURSIVE | STRICT | AT | ESCAPE | SOME | TOP | ZONE | APPEND | DEPENDS | RANDOMIZE | IMMUTABLE | INCREMENTAL
    | CANCEL | CASCADE | COMMIT | JOB | REBUILD | REPROCESS | ROLLBACK
    | APPLY | DELETED | DETACHED | FREEZE | MASK | MOVE | NAME | UNDROP | UNFREEZE | CHANGED | DICTIONARIES | EXTENDED
    | LARGE | OBJECT | BACKUP | BACKUPS | PARTITIONS | RESTORE
    ;

// -------------------------------------------------------------------------------------------------------- identifiers

identifier: IDENTIFIER | BACKQUOTED | DOUBLE_QUOTED | freeWord | clauseWord;

anyIdentifier: identifier | reservedWord;

implicitAlias: IDENTIFIER | BACKQUOTED | DOUBLE_QUOTED | freeWord;

freeWord
    : INTERVAL_UNIT | ADD | AFTER | ALIAS | ALTER | ASSUME | AST | ASYNC | ATTACH | BOTH | CAST | CHECK | CLEANUP | CLEAR | CLUSTER
    | CODEC | COLLECTION | COLUMN | COLUMNS | COMMENT | CONSTRAINT | CREATE | CUBE | DATABASE | DATABASES
    | DATE | DEDUPLICATE | DEFAULT | DEFINER | DELAY | DELETE | DESCRIBE | DETACH | DICTIONARY | DROP | EMPTY | ENGINE
    | EPHEMERAL | ESTIMATE | EVERY | EXCHANGE | EXISTS | EXPLAIN | EXPRESSION | EXTRACT | FIELDS | FIRST | FOR | FUNCTION
    | GRANULARITY | ID | IF | INDEX | INSERT | INTERVAL | KEY | KILL | LAST | LEADING | MATERIALIZE | MATERIALIZED | MODIFY
    | MUTATION | NAMED | NO | OPTIMIZE | OUTER | OVERRIDABLE | PART | PARTITION | PERMANENTLY | PIPELINE | PLAN
    | POPULATE | PRECISION | PRIMARY | PROJECTION | QUERY | RECOMPRESS | REFRESH | REMOVE | RENAME | RESET | ROLLUP | SECURITY | SETTING
    | SHOW | SIGNED | SQL | SUBSTRING | SYNC | SYNTAX | SYSTEM | TABLE | TABLES | TEMPORARY | TEST | TIMESTAMP
    | TO | TOTALS | TRAILING | TRIM | TRUNCATE | TTL | TYPE | UNSIGNED | UPDATE | USE | UUID | VARYING | VIEW
    | CURRENT | FETCH | FILL | FOLLOWING | GROUPING | GROUPS | IGNORE | INTERPOLATE | NEXT | ONLY | PRECEDING
    | QUALIFY | RANGE | RESPECT | ROW | ROWS | SETS | STALENESS | STEP | TIES | UNBOUNDED | WINDOW
    | NATURAL | PASTE | RECURSIVE | STRICT | AT | ESCAPE | SOME | TOP | ZONE | APPEND | DEPENDS | RANDOMIZE | IMMUTABLE | INCREMENTAL
    | CANCEL | CASCADE | COMMIT | JOB | REBUILD | REPROCESS | ROLLBACK
    | APPLY | DELETED | DETACHED | FREEZE | MASK | MOVE | NAME | UNDROP | UNFREEZE | CHANGED | DICTIONARIES | EXTENDED
    | LARGE | NATIONAL | OBJECT | BACKUP | BACKUPS | PARTITIONS | RESTORE
    ;

clauseWord
    : ALL | ANTI | ANY | ARRAY | ASC | ASCENDING | ASOF | BY | COLLATE | CROSS | DESC | DESCENDING | DIV | END
    | FILTER | FINAL | FORMAT | FULL | GLOBAL | GROUP | INNER | LEFT | LIMIT | MOD | NULLS | OFFSET | ORDER
    | OVER | REGEXP | REPLACE | RIGHT | SAMPLE | SEMI | SET | SETTINGS | VALUES
    ;

reservedWord
    : AND | AS | BETWEEN | CASE | DISTINCT | ELSE | EXCEPT | FALSE | FROM | HAVING | ILIKE | IN | INF
    | INTERSECT | INTO | IS | JOIN | LIKE | NAN | NOT | NULL | ON | OR | PREWHERE | SELECT | THEN | TRUE
    | UNION | USING | WHEN | WHERE | WITH
    ;

// Files in which the answer is in lines below the question. Each recorder takes the lines of a file and returns the new ones.
const path = require('path');
const {clause, orCode, quoted} = require('./clickhouse');

const SQL = {differs: '  ~~ ', own: '  ?? ', error: /^( {2}!! )(?:Code: )?(\d+).*/s};
const FORMATS = {differs: '~ ', own: '? ', error: /^(! )(\d+).*/s};
const ESCAPES = {n: '\n', t: '\t', r: '\r', f: '\f', b: '\b', e: '\x1b', 0: '\0'};
const BINARY = /^(RowBinary|Native|Protobuf|MsgPack|BSON|CapnProto)/;

function grouped(lines, isFirst) {
    const groups = [];
    lines.forEach((line, i) => i === 0 || isFirst(line) ? groups.push([line]) : groups.at(-1).push(line));
    return groups;
}

function marked(mark, text) {
    return text === '' ? '' : text.replace(/\n$/, '').split('\n').map(line => mark + line).join('\n');
}

/** The lines of an answer, with ClickHouse's part replaced if it has changed. */
function updated(question, answer, actual, marks, {report, differs}, normalized = text => text) {
    if (answer[0]?.startsWith(marks.own)) {
        report.own++;
        return answer;
    }
    const at = answer.findIndex(line => line.startsWith(marks.differs));
    const recorded = (at < 0 ? answer : answer.slice(0, at)).join('\n').replace(marks.error, '$1$2');
    if (report.isSame(question, normalized(recorded), normalized(actual), answer[at]?.slice(marks.differs.length))) {
        return answer;
    }
    const ours = at >= 0 ? answer.slice(at) : differs ? [marks.differs + differs, ...answer] : [];
    return [...(actual === '' ? [] : actual.split('\n')), ...ours];
}

/** For RecordedQueriesTest. */
async function queries(lines, run, format = 'TabSeparatedWithNamesAndTypes') {
    const result = [];
    for (const [first, ...rest] of grouped(lines, line => !line.startsWith('  '))) {
        const more = rest.filter(line => line.startsWith('  | '));
        const statement = [first, ...more.map(line => line.slice(4))].join('\n');
        result.push(first, ...more);
        if (first !== '' && !first.startsWith('# ')) {
            const actual = await orCode('  !! ', async () => marked('  => ', String(await run.clickHouse.bytes(statement, format))));
            result.push(...updated(statement, rest.slice(more.length), actual, SQL, run));
        }
    }
    return result;
}

/** For RecordedStatementsIT. */
async function statements(lines, run) {
    const result = [];
    run.clickHouse.addFiles(path.join(run.file, '../../user_files'));
    for (const steps of grouped(lines, line => line.startsWith('# '))) {
        if (steps[1]?.startsWith(SQL.own)) {
            run.report.own += steps.filter(line => /^[^ #]/.test(line)).length;
            result.push(...steps);
        } else {
            await run.clickHouse.text('CREATE DATABASE case0');
            await run.clickHouse.text('USE case0');
            result.push(...await queries(steps, run, 'TSV'));
            run.clickHouse.restart();
        }
    }
    return result;
}

function unescaped(text) {
    return text.replace(/\\(u....|.)/g, (_, c) => c.length > 1 ? String.fromCharCode(parseInt(c.slice(1), 16)) : ESCAPES[c] ?? c);
}

function escaped(text) {
    return text.replace(/[\\\t\r\f\x08\x1b\0]/g, c => '\\' + (Object.keys(ESCAPES).find(key => ESCAPES[key] === c) ?? c));
}

/** From `name=value, name='value'`. */
function settingsOf(text, separator = ', ') {
    return Object.fromEntries(text.split(separator).filter(each => each.trim() !== '').map(each => {
        const [, name, value] = /^\s*(\w+)\s*=\s*(.*?)\s*$/s.exec(each);
        return [name, /^'.*'$/s.test(value) ? unescaped(value.slice(1, -1)) : value];
    }));
}

async function read(clickHouse, {format, columns, settings, input}) {
    const rows = format === 'CAST'
        ? await clickHouse.bytes(`SELECT CAST(${quoted(String(input))} AS ${columns.replace(/^\w+ /, '')})${clause(settings)}`, 'TSV')
        : await clickHouse.convert(await clickHouse.convert(input, columns, format, 'RowBinary', settings), columns, 'RowBinary', 'TSV');
    return marked('= ', String(rows));
}

async function written(clickHouse, {format, columns, settings, input}) {
    const rows = await clickHouse.convert(input, columns, 'TSV', 'RowBinary', {input_format_tsv_detect_header: '0'});
    const bytes = await clickHouse.convert(rows, columns, 'RowBinary', format, settings);
    const text = String(bytes);
    return BINARY.test(format) ? '# ' + bytes.toString('hex') : marked('= ', escaped(text)) + (/[^\n]$/.test(text) ? '\n$' : '');
}

/** For the class Golden. The name of the file tells whether its cases are written or read, and whether the input is in hex. */
async function formats(lines, run) {
    const isOutput = /(outputs|writes)\.txt$/.test(run.file);
    const result = [];
    const question = {};
    for (const [head, data, ...answer] of grouped(lines, line => line === '' || line.startsWith('> '))) {
        result.push(head);
        if (head === '') {
            continue;
        }
        const parts = /^> (\S+) \| (.*?)(?: \| ?(.*))?$/s.exec(head);
        if (!parts) {
            throw new Error(`${run.file}: a case must start with '> format | columns', not with '${head.slice(0, 60)}'`);
        }
        const [, format, columns, settings = ''] = parts;
        Object.assign(question, {format, settings: settingsOf(settings)}, columns === '^' ? {} : {columns});
        if (data !== '< ^') {
            question.input = run.file.endsWith('reads.txt') ? Buffer.from(data.slice(2), 'hex') : Buffer.from(unescaped(data.slice(2)));
        }
        const actual = await orCode('! ', () => (isOutput ? written : read)(run.clickHouse, question));
        const normalized = text => (isOutput ? unescaped(text) : text).replace(/^([=#]) $/gm, '$1');
        result.push(data, ...updated(`${head}\n${data}`, answer, actual, FORMATS, run, normalized));
    }
    return result;
}

module.exports = {queries, statements, formats, settingsOf};

// Files with one case in each line. The test that reads a file describes its cells.
const zlib = require('zlib');
const {orCode, quoted} = require('./clickhouse');
const {settingsOf} = require('./cases');

const hex = text => Buffer.from(text, 'hex');
const unpacked = text => zlib.gunzipSync(Buffer.from(text, 'base64'));
const oneLine = text => text.replaceAll('\n', '\\n');
const chomped = bytes => String(bytes).replace(/\n$/, '');

/**
 * A recorder that calls `ask` for each line that is not a header. It gets the cells of the line and of the last header, and returns
 * ClickHouse's answers by the number of their cell.
 */
function table({separator, isHeader = () => false, entryCell}, ask) {
    return async (lines, {clickHouse, report}) => {
        const result = [];
        let header;
        for (const line of lines) {
            const cells = line.split(separator);
            if (isHeader(cells)) {
                header = cells;
            } else if (line !== '' && !line.startsWith('# ')) {
                const question = [header?.join(' ').slice(0, 60), line.slice(0, 300)].join(' ').trim();
                for (const [at, actual] of Object.entries(await ask(clickHouse, cells, header))) {
                    report.isSame(question, cells[at], actual, cells[entryCell]);
                    cells[at] = actual;
                }
            }
            result.push(cells.join(separator));
        }
        return result;
    };
}

/** Keeps the recorded text if it has these bytes, as versions of gzip differ. */
function packed(bytes, recorded) {
    return recorded && unpacked(recorded).equals(bytes) ? recorded : zlib.gzipSync(bytes).toString('base64');
}

/** A file without compression that has one row. */
function avroFile(schema, row) {
    const varint = n => n < 128 ? [n] : [n & 127 | 128, ...varint(n >> 7)];
    const sized = value => [...varint(2 * Buffer.byteLength(value)), ...Buffer.from(value)];
    const sync = Buffer.alloc(16);
    return Buffer.from([...Buffer.from('Obj\x01'), 2, ...sized('avro.schema'), ...sized(schema), 0, ...sync, 2, ...sized(row), ...sync]);
}

const refused = table({separator: ' '}, async (clickHouse, [, ...words]) =>
    ({0: await orCode('', () => clickHouse.text(words.join(' ')).then(() => '0'))}));

const states = table({separator: '\t', isHeader: cells => cells[0].startsWith('WITH ')}, async (clickHouse, cells, [names]) => {
    const [call, , , , ours] = cells;
    const ask = async columns => (await clickHouse.text(`${names} SELECT ${columns} FROM numbers(2) LIMIT 1`, 'TSVRaw')).split('\t');
    const [type, bytes] = await ask(`toTypeName(${call} AS x), hex(x)`);
    const read = `finalizeAggregation(CAST(unhex('${ours ?? bytes}') AS ${type}))`;
    const [result] = await ask(call.startsWith('groupUniq') ? `[arraySort(${read})]` : `[${read}]`);
    return {1: type, 2: result, 3: bytes};
});

const typedInput = table({separator: '\t', isHeader: cells => cells[0] !== '', entryCell: 4}, async (clickHouse, [, to], source) => {
    const row = Buffer.from(source[1] + '\n');
    source.file ??= await clickHouse.convert(row, 'x ' + source[0], 'TSV', 'Parquet', {input_format_tsv_detect_header: '0'});
    return {2: await orCode('!! ', async () => chomped(await clickHouse.convert(source.file, 'x ' + to, 'Parquet', 'TSV')))};
});

const avroInputs = table({separator: ' | ', entryCell: 6}, async (clickHouse, [schema, row, columns, settings]) => {
    const read = () => clickHouse.convert(avroFile(schema, hex(row)), columns, 'Avro', 'TSV', settingsOf(settings, ','));
    return {4: String(await orCode('! ', read)).trim()};
});

const schemaless = table({separator: '\t'}, async (clickHouse, [type, words, bytes]) => {
    const [format, ...flags] = words.split(' ');
    const settings = Object.fromEntries(flags.map(flag => [flag, '1']));
    return {4: chomped(await clickHouse.convert(hex(bytes), 'x ' + type, format, 'Values', settings))};
});

const allTypes = table({separator: '|', isHeader: cells => cells[0] === 'RowBinary'}, async (clickHouse, cells, [, columns, rows]) => {
    const [format, file, readBack] = cells;
    const names = (await clickHouse.text(`SELECT * FROM null(${quoted(columns)})`, 'TSVWithNames')).split('\t');
    const settings = {
        output_format_write_statistics: '0',
        format_custom_escaping_rule: 'Quoted',
        format_custom_field_delimiter: ';',
        format_regexp_escaping_rule: 'Escaped',
        format_regexp: names.map(() => '([^\t]*)').join('\t'),
        format_template_row_format: names.map(name => '${' + name + ':JSON}').join(';'),
    };
    const bytes = ['Regexp', 'RowBinaryWithDefaults'].includes(format) ? unpacked(file)
        : await clickHouse.convert(unpacked(rows), columns, 'RowBinary', format, settings, format.endsWith('Single') ? 'LIMIT 1' : '');
    return {1: packed(bytes, file), 2: packed(await clickHouse.convert(bytes, columns, format, 'RowBinary', settings), readBack)};
});

const moreTypes = table({separator: '|'}, async (clickHouse, [columns, ...files]) => {
    const rows = unpacked(files[0].split(' ')[1]);
    const answers = {};
    for (const [i, [format, file]] of files.map(cell => cell.split(' ')).entries()) {
        const bytes = await clickHouse.convert(rows, columns, 'RowBinary', format, {output_format_write_statistics: '0'});
        answers[i + 1] = `${format} ${packed(bytes, file)}`;
    }
    return answers;
});

/** The files are inputs. The answer is whether ClickHouse finds the rows of the RowBinary line in them. */
const columnarFiles = table({separator: '|', isHeader: cells => cells[0] === 'RowBinary', entryCell: 4},
    async (clickHouse, [format, , file], [, columns, rows]) => {
        const isSame = async () => (await clickHouse.convert(unpacked(file), columns, format, 'RowBinary')).equals(unpacked(rows));
        return {3: await orCode('! ', async () => await isSame() ? 'same' : 'other rows')};
    });

/** The files have a random marker, so they are read and not written again. */
async function avroFiles([comment, columns, recorded, ...files], {clickHouse, report}) {
    let rows = recorded;
    for (const [settings, file] of files.filter(line => line !== '').map(line => line.split(' '))) {
        rows = (await clickHouse.convert(hex(file), columns, 'Avro', 'RowBinary')).toString('hex');
        report.isSame(settings, recorded, rows);
    }
    return [comment, columns, rows, ...files];
}

/** The answers are from the capnp compiler. */
function capnpLayouts(lines, {report}) {
    report.own += lines.filter(line => line.startsWith('struct')).length;
    return lines;
}

const accessTexts = table({separator: '\t'}, async (clickHouse, [statement]) =>
    ({1: await orCode('!! ', () => clickHouse.text(`SELECT formatQuery(${quoted(statement)})`, 'TSVRaw').then(oneLine))}));

/** Each line becomes a role, so that ClickHouse starts only once. */
async function shownGrants(lines, context) {
    const cases = lines.map(line => line.split('\t')[0]);
    const role = (steps, i) => `<r${i}><grants>${steps.split('; ').map(step => `<query>${step}</query>`).join('')}</grants></r${i}>`;
    const roles = cases.map((steps, i) => steps === '' || steps.startsWith('# ') ? '' : role(steps, i)).join('');
    context.clickHouse.restart(`<profiles><default/></profiles><roles>${roles}</roles>
        <users><default><password/><profile>default</profile><access_management>1</access_management></default></users>`);
    const recorded = await table({separator: '\t', entryCell: 3}, async (clickHouse, [steps]) => {
        const shown = await clickHouse.text(`SHOW GRANTS FOR r${cases.indexOf(steps)}`, 'TSVRaw');
        return {1: shown.replace(/ (TO|FROM) r\d+/g, ' $1 r').replaceAll('\n', '; ')};
    })(lines, context);
    context.clickHouse.restart();
    return recorded;
}

const TABLES = new Map(Object.entries({
    'refused.txt': refused,
    'access_texts.tsv': accessTexts,
    'shown_grants.tsv': shownGrants,
    'states.tsv': states,
    'typed_input.tsv': typedInput,
    'avro-inputs.txt': avroInputs,
    'avro-all-types.txt': avroFiles,
    'schemaless.tsv': schemaless,
    'all-types.txt': allTypes,
    'more-types.txt': moreTypes,
    'arrow-files.txt': columnarFiles,
    'orc-files.txt': columnarFiles,
    'parquet-files.txt': columnarFiles,
    'capnp-layouts.txt': capnpLayouts,
}));

module.exports = {TABLES};

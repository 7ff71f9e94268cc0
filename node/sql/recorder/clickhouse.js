// ClickHouse as a library in this process.
const {execFileSync} = require('child_process');
const fs = require('fs');
const path = require('path');

/** What Millrace's setting 'wrap' does is all that ClickHouse can do. */
const OWN_SETTING = 'input_format_integer_overflow';
const PATIENCE_MS = 30_000;
const SUSPICIOUS_TYPES = {allow_suspicious_low_cardinality_types: '1'};

const quoted = text => `'${text.replace(/[\\']/g, '\\$&')}'`;

/** What `ask` gives, or else the mark and the code of ClickHouse's error. */
async function orCode(mark, ask) {
    try {
        return await ask();
    } catch (failure) {
        const code = /Code: (\d+)/.exec(failure.message);
        if (!code) {
            throw failure;
        }
        return mark + code[1];
    }
}

function clause(settings) {
    return ' SETTINGS ' + Object.entries({...SUSPICIOUS_TYPES, ...settings})
        .filter(([name]) => name !== OWN_SETTING)
        .map(([name, value]) => `${name} = ${quoted(value)}`)
        .join(', ');
}

/** A statement that waits cannot be cancelled, and an ordinary exit would wait for it. */
function giveUp(statement) {
    fs.writeSync(2, `record: no answer after ${PATIENCE_MS} ms: ${statement}\n`);
    process.kill(process.pid, 'SIGKILL');
}

class ClickHouse {
    #library;
    #folder;
    #session;
    #fileCount = 0;

    constructor(home) {
        const library = path.join(home, 'node_modules/chdb');
        if (!fs.existsSync(library)) {
            execFileSync('npm', ['install', '--prefix', home, 'chdb@3.4.0'], {stdio: 'inherit'});
        }
        process.env.TZ = 'UTC';
        this.#library = require(library);
        this.#folder = fs.mkdtempSync(path.join(home, 'run-'));
        process.chdir(this.#folder);
        this.restart();
    }

    /** Forgets all tables and settings. As a library it takes users and roles only from a file, whose sections `users` may give. */
    restart(users) {
        this.#session?.close();
        const data = path.join(this.#folder, 'data');
        fs.rmSync(data, {recursive: true, force: true});
        const options = {};
        if (users) {
            const config = path.join(this.#folder, 'users.xml');
            fs.writeFileSync(config, `<clickhouse><users_config>${config}</users_config>${users}</clickhouse>`);
            options.connectionArgs = ['--config-file=' + config];
        }
        this.#session = new this.#library.Session(data, options);
    }

    /** Lets statements read the files of the folder by their names. */
    addFiles(folder) {
        fs.cpSync(folder, this.#folder, {recursive: true});
    }

    async bytes(statement, format) {
        const watchdog = setTimeout(giveUp, PATIENCE_MS, statement);
        try {
            return Buffer.from((await this.#session.queryAsync(statement, {format})).bytes());
        } catch (failure) {
            this.#session.query('SELECT 1', 'Null'); // chdb puts what a failed query wrote before the next answer
            throw failure;
        } finally {
            clearTimeout(watchdog);
        }
    }

    /** Without the last line feed. */
    async text(statement, format = 'TSV') {
        return (await this.bytes(statement, format)).toString().replace(/\n$/, '');
    }

    /** Reads bytes in one format and writes their rows in another. */
    convert(bytes, columns, from, to, settings = {}, rest = '') {
        const all = {...settings};
        // ClickHouse reads with templates from files only.
        for (const name of ['format_template_row', 'format_template_resultset']) {
            if (from.startsWith('Template') && `${name}_format` in all) {
                all[name] = this.#newFile(all[`${name}_format`]);
            }
        }
        return this.bytes(`SELECT * FROM file('${this.#newFile(bytes)}', ${from}, ${quoted(columns)}) ${rest}${clause(all)}`, to);
    }

    /** No name is used twice, because ClickHouse caches what it knows of a file. */
    #newFile(content) {
        const name = 'input' + this.#fileCount++;
        fs.writeFileSync(name, content);
        return name;
    }

    close() {
        this.#session.close();
        process.chdir(__dirname);
        fs.rmSync(this.#folder, {recursive: true});
    }
}

module.exports = {ClickHouse, clause, orCode, quoted};

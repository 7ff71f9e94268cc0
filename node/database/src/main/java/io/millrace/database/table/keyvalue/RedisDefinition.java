package io.millrace.database.table.keyvalue;

import io.millrace.catalog.definition.EngineClause;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What {@code Redis(host:port[, db_index[, password[, pool_size]]]) PRIMARY KEY key} means. Pure.
 *
 * @param password empty for none
 * @param schema the key, and then the other stored columns
 */
public record RedisDefinition(String host, int port, int database, String password, int poolSize, Schema schema) {
    private static final Pattern ADDRESS = Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(\\d{1,5}))?");
    private static final int DEFAULT_PORT = 6379;
    private static final int DEFAULT_POOL_SIZE = 16;

    /** @throws UserException what is wrong with the engine clause. It quotes no argument: any may be a misplaced password */
    public static RedisDefinition of(TableEntry table) {
        EngineClause clause = new EngineClause(table);
        int count = clause.arguments().size();
        if (count > 0 && clause.arguments().getFirst() instanceof Expression.Identifier) {
            throw clause.error(ErrorCode.NOT_IMPLEMENTED,
                    "A named collection is not supported; write 'host:port' in quotes");
        }
        if (count < 1 || count > 4) {
            throw clause.error(ErrorCode.BAD_ARGUMENTS,
                    "The engine takes ('host:port'[, db_index[, 'password'[, pool_size]]]), but has " + count
                            + " arguments");
        }
        Matcher address = ADDRESS.matcher(string(clause, 0));
        int port = !address.matches() ? 0
                : address.group(2) == null ? DEFAULT_PORT : Integer.parseInt(address.group(2));
        if (port < 1 || port > 0xffff) {
            throw wrong(clause, 0, "'host:port', with a port from 1 to 65535");
        }
        return new RedisDefinition(address.group(1), port, count > 1 ? integer(clause, 1, 0) : 0,
                count > 2 ? string(clause, 2) : "",
                count > 3 ? integer(clause, 3, 1) : DEFAULT_POOL_SIZE, keyFirst(clause));
    }

    private static Schema keyFirst(EngineClause clause) {
        String key = clause.singleKey();
        return new Schema(clause.storedColumns()
                .stream()
                .sorted(Comparator.comparing(column -> !column.name().equals(key)))
                .map(column -> new Field(column.name(), column.type()))
                .toList());
    }

    private static String string(EngineClause clause, int position) {
        if (clause.arguments().get(position) instanceof Literal.StringLiteral text) {
            return text.value();
        }
        throw wrong(clause, position, "a string");
    }

    private static int integer(EngineClause clause, int position, int least) {
        if (clause.arguments().get(position) instanceof Literal.IntegerLiteral number
                && number.value().bitLength() < Integer.SIZE && number.value().intValue() >= least) {
            return number.value().intValue();
        }
        throw wrong(clause, position, "an integer from " + least + " to " + Integer.MAX_VALUE);
    }

    private static UserException wrong(EngineClause clause, int position, String expected) {
        return clause.error(ErrorCode.BAD_ARGUMENTS, "Engine argument " + (position + 1) + " must be " + expected);
    }

    public String key() {
        return schema.field(0).name();
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "database " + database + " of Redis at " + host + ":" + port;
    }
}

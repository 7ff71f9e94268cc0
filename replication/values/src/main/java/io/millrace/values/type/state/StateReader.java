package io.millrace.values.type.state;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;

/** Reads states and checks each one, so that no column holds bytes that a later merge cannot read. */
final class StateReader extends ValueReader {
    private final StateFormat.Checker checker;

    StateReader(ReadContext context, ColumnBuilder to, StateType type) {
        super(context, to, type::text);
        this.checker = type.format().newChecker(type.sentVersion());
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        return appendWhole(b, p, end - p, end);
    }

    @Override
    public int json(byte[] b, int p, int end) {
        if (p >= end || b[p] != '"') {
            throw JsonScan.noOpeningQuote(p);
        }
        JsonText text = context.json;
        int next = text.read(b, p, end);
        return appendWhole(text.source, text.from, text.length, next);
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        return appendField(context.field.quoted(b, p, end));
    }

    @Override
    public int escaped(byte[] b, int p, int end) {
        return appendField(context.field.escaped(b, p, end));
    }

    @Override
    public int raw(byte[] b, int p, int end) {
        return appendField(context.field.raw(b, p, end));
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        return appendField(context.field.csv(b, p, end));
    }

    private int appendField(int next) {
        return appendWhole(context.field.source, context.field.from, context.field.length, next);
    }

    /** {@code next} is the position in the input; {@code b} may be an unescaped copy. */
    private int appendWhole(byte[] b, int from, int length, int next) {
        int used;
        try {
            used = checker.append(b, from, from + length, to) - from;
        } catch (ParseFailure e) {
            throw refused(e, next);
        }
        if (used != length) {
            to.truncate(to.rowCount() - 1);
            throw new ParseFailure(ErrorCode.BAD_ARGUMENTS,
                    "Cannot read a state of " + typeName() + ": it ends after " + used + " of the " + length + " bytes",
                    next);
        }

        return next;
    }

    @Override
    public int binary(byte[] b, int p, int end) {
        try {
            return checker.append(b, p, end, to);
        } catch (ParseFailure e) {
            throw refused(e, e.position());
        }

    }

    private ParseFailure refused(ParseFailure cause, int position) {
        return new ParseFailure(cause.code(), "Cannot read a state of " + typeName() + ": " + cause.getMessage(),
                position);
    }
}

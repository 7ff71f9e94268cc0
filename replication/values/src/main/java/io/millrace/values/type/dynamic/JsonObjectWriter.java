package io.millrace.values.type.dynamic;

import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.type.string.BytesWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Nests the paths again: as an object in JSON formats, and as a string in other text. */
final class JsonObjectWriter extends BytesWriter {
    private final JsonEntries entries;
    private final boolean escapesSlash;
    private final boolean validatesUtf8;
    private final boolean isBinaryText;
    private final boolean unescapesDots;
    private final ByteSink text = new ByteSink(256);
    /** The keys of the objects that are open, each with a dot after it. */
    private final ByteSink open = new ByteSink(64);
    private boolean isPretty;
    private int level;

    JsonObjectWriter(JsonType type, FormatSettings settings) {
        super(settings);
        this.entries = new JsonEntries(type, settings);
        this.escapesSlash = settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_ESCAPE_FORWARD_SLASHES);
        this.validatesUtf8 = settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_VALIDATE_UTF8);
        this.unescapesDots = settings.isOn(FormatSetting.JSON_TYPE_ESCAPE_DOTS_IN_KEYS);
        this.isBinaryText = settings.isOn(FormatSetting.OUTPUT_FORMAT_BINARY_WRITE_JSON_AS_STRING);
    }

    @Override
    protected void load(Column c, int row) {
        text.clear();
        json(c, row, text);
        show(text.array(), 0, text.length());
    }

    @Override
    public void json(Column c, int row, ByteSink out) {
        isPretty = false;
        object(c, row, out);
    }

    @Override
    public void prettyJson(Column c, int row, int indent, ByteSink out) {
        isPretty = true;
        level = indent;
        object(c, row, out);
    }

    @Override
    public boolean writesObjects() {
        return true;
    }

    private void object(Column c, int row, ByteSink out) {
        out.put('{');
        level++;
        open.clear();
        boolean isEmpty = true;
        for (entries.open(c, row); entries.advance(); isEmpty = false) {
            int same = Arrays.mismatch(open.array(), 0, open.length(), entries.path, entries.pathFrom, entries.pathEnd);
            closeDownTo(same < 0 ? open.length() : same, out);
            if (!isEmpty) {
                out.put(',');
            }
            member(out);
        }
        closeDownTo(0, out);
        if (isEmpty && isPretty) {
            out.put('\n');
        }
        close(out);
    }

    private void member(ByteSink out) {
        int from = entries.pathFrom + open.length();
        for (int p = from; p < entries.pathEnd; p++) {
            if (entries.path[p] == '.') {
                key(from, p, out);
                out.put('{');
                level++;
                open.put(entries.path, from, p + 1 - from);
                from = p + 1;
            }
        }
        key(from, entries.pathEnd, out);
        if (isPretty) {
            entries.writePrettyJson(level, out);
        } else {
            entries.writeJson(out);
        }
    }

    private void closeDownTo(int length, ByteSink out) {
        while (open.length() > length) {
            do {
                open.truncate(open.length() - 1);
            } while (open.length() > 0 && open.array()[open.length() - 1] != '.');
            close(out);
        }
    }

    private void close(ByteSink out) {
        level--;
        newLine(out);
        out.put('}');
    }

    private void key(int from, int end, ByteSink out) {
        newLine(out);
        if (unescapesDots) {
            byte[] key = new String(entries.path, from, end - from, StandardCharsets.ISO_8859_1)
                    .replace(JsonType.ESCAPED_DOT, ".")
                    .getBytes(StandardCharsets.ISO_8859_1);
            TextEscapes.json(key, 0, key.length, escapesSlash, validatesUtf8, out);
        } else {
            TextEscapes.json(entries.path, from, end - from, escapesSlash, validatesUtf8, out);
        }
        out.put(isPretty ? ": " : ":");
    }

    private void newLine(ByteSink out) {
        if (isPretty) {
            out.put('\n');
            out.repeat("\t", Math.min(level, Packing.MAX_DEPTH)); // a key may have any number of dots
        }
    }

    @Override
    public void binary(Column c, int row, ByteSink out) {
        if (isBinaryText) {
            super.binary(c, row, out);
            return;
        }
        int count = 0;
        for (entries.open(c, row); entries.advance();) {
            count++;
        }
        out.putVarint(count);
        for (entries.open(c, row); entries.advance();) {
            out.putSized(entries.path, entries.pathFrom, entries.pathEnd);
            entries.writeBinary(out);
        }
    }
}

package io.millrace.formats.layout;

import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.ValueWriter;
import java.nio.charset.StandardCharsets;

/** The notation of one value. */
public enum EscapingRule {
    NONE, ESCAPED, QUOTED, CSV, JSON, XML, RAW;

    /** An empty name means {@link #NONE}. */
    public static EscapingRule named(String name) {
        return switch (name) {
            case "", "None" -> NONE;
            case "Escaped" -> ESCAPED;
            case "Quoted" -> QUOTED;
            case "CSV" -> CSV;
            case "JSON" -> JSON;
            case "XML" -> XML;
            case "Raw" -> RAW;
            default -> throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Unknown escaping rule '" + name + "': expected Escaped, Quoted, CSV, JSON, XML or Raw");
        };
    }

    public EscapingRule requireReadable() {
        if (this == NONE || this == XML) {
            throw unsuitable("read");
        }
        return this;
    }

    UserException unsuitable(String action) {
        return new UserException(ErrorCode.BAD_ARGUMENTS,
                "The escaping rule " + this + " cannot " + action + " a value");
    }

    public void write(ValueWriter writer, Column column, int row, ByteSink out) {
        switch (this) {
            case NONE -> throw unsuitable("write");
            case ESCAPED -> writer.escaped(column, row, out);
            case QUOTED -> writer.quoted(column, row, out);
            case CSV -> writer.csv(column, row, out);
            case JSON -> writer.json(column, row, out);
            case XML -> writer.xml(column, row, out);
            case RAW -> writer.raw(column, row, out);
        }
    }

    /** Writes a name or a type of a header. */
    public void write(String text, FormatSettings settings, ByteSink out) {
        byte[] b = text.getBytes(StandardCharsets.UTF_8);
        switch (this) {
            case NONE -> throw unsuitable("write");
            case ESCAPED -> TextEscapes.escaped(b, 0, b.length, out);
            case QUOTED -> TextEscapes.quoted(b, 0, b.length, out);
            case CSV -> TextEscapes.csv(b, 0, b.length, out);
            case JSON -> TextEscapes.json(b, 0, b.length,
                    settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_ESCAPE_FORWARD_SLASHES), false, out);
            case XML -> TextEscapes.xml(b, 0, b.length, out);
            case RAW -> out.put(b);
        }
    }
}

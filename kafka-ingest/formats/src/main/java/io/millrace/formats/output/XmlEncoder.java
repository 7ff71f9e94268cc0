package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FloatText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** XML. */
final class XmlEncoder implements BlockEncoder {
    /** A column whose name is not a valid XML name gets the tag "field". */
    private static final Pattern TAG = Pattern.compile("[A-Za-z_][\\w.-]*");

    private final Schema schema;
    private final Writers writers;
    private final String[] tags;
    private final boolean statisticsWanted;
    private long rows;

    XmlEncoder(Schema schema, FormatSettings settings) {
        this.schema = schema;
        this.writers = new Writers(schema, settings, true);
        this.statisticsWanted = settings.isOn(FormatSetting.OUTPUT_FORMAT_WRITE_STATISTICS);
        this.tags = schema.fields()
                .stream()
                .map(field -> TAG.matcher(field.name()).matches() ? field.name() : "field")
                .toArray(String[]::new);
    }

    @Override
    public void begin(ByteSink out) {
        rows = 0;
        out.put("<?xml version='1.0' encoding='UTF-8' ?>\n<result>\n\t<meta>\n\t\t<columns>\n");
        for (int i = 0; i < schema.size(); i++) {
            out.put("\t\t\t<column>\n\t\t\t\t<name>");
            text(schema.field(i).name(), out);
            out.put("</name>\n\t\t\t\t<type>");
            text(schema.field(i).declaredType().text(), out);
            out.put("</type>\n\t\t\t</column>\n");
        }
        out.put("\t\t</columns>\n\t</meta>\n\t<data>\n");
    }

    private static void text(String text, ByteSink out) {
        byte[] b = text.getBytes(StandardCharsets.UTF_8);
        TextEscapes.xml(b, 0, b.length, out);
    }

    @Override
    public void write(Block block, ByteSink out) {
        writers.start(block);
        for (int r = 0; r < block.rowCount(); r++) {
            out.put("\t\t<row>\n");
            fields(r, "\t\t\t<", out);
            out.put("\t\t</row>\n");
            rows++;
        }
    }

    private void fields(int r, String opening, ByteSink out) {
        for (int i = 0; i < tags.length; i++) {
            out.put(opening);
            out.put(tags[i]);
            out.put('>');
            writers.field(i).xml(writers.column(i), writers.row(i, r), out);
            out.put("</");
            out.put(tags[i]);
            out.put(">\n");
        }
    }

    private void namedRow(String tag, Block block, int r, String indent, ByteSink out) {
        writers.start(block);
        out.put(indent + "<" + tag + ">\n");
        fields(r, indent + "\t<", out);
        out.put(indent + "</" + tag + ">\n");
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        out.put("\t</data>\n");
        statistics.totals().ifPresent(block -> namedRow("totals", block, 0, "\t", out));
        statistics.extremes().ifPresent(block -> {
            out.put("\t<extremes>\n");
            namedRow("min", block, 0, "\t\t", out);
            namedRow("max", block, 1, "\t\t", out);
            out.put("\t</extremes>\n");
        });
        out.put("\t<rows>");
        out.putLong(rows);
        out.put("</rows>\n");
        if (statistics.rowsBeforeLimit() >= 0) {
            out.put("\t<rows_before_limit_at_least>");
            out.putLong(statistics.rowsBeforeLimit());
            out.put("</rows_before_limit_at_least>\n");
        }
        if (statisticsWanted) {
            out.put("\t<statistics>\n\t\t<elapsed>");
            FloatText.write(statistics.elapsedNs() / 1e9, out);
            out.put("</elapsed>\n\t\t<rows_read>");
            out.putLong(statistics.rowsRead());
            out.put("</rows_read>\n\t\t<bytes_read>");
            out.putLong(statistics.bytesRead());
            out.put("</bytes_read>\n\t</statistics>\n");
        }
        out.put("</result>\n");
    }

    @Override
    public String contentType() {
        return "application/xml; charset=UTF-8";
    }
}

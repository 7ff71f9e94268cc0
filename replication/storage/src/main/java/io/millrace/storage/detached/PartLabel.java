package io.millrace.storage.detached;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.log.PartId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a part needs outside its table, besides its file.
 *
 * @param origin  equal for two parts only if their column ids and block numbers are those of one table
 * @param columns the table's column ids by name when the part left. The file may have older names, and dropped columns
 */
public record PartLabel(String origin, PartId partId, String fileChecksum, Map<String, Integer> columns) {
    private static final ValueFormat FORMAT = new ValueFormat("part-label", 1);

    public PartLabel {
        columns = Collections.unmodifiableMap(new TreeMap<>(columns));
    }

    public String encode() {
        return FORMAT
                .encode(new Fields().with("origin", origin)
                        .with("part", partId.toString())
                        .with("file", fileChecksum)
                        .withObjects("columns", columns.entrySet()
                                .stream()
                                .map(column -> new Fields().with("name", column.getKey()).with("id", column.getValue()))
                                .toList()));
    }

    /** @throws CorruptionException the text is damaged, or of a later release */
    public static PartLabel decode(String text, String where) {
        Fields fields = FORMAT.decode(text, where);
        Map<String, Integer> columns = new HashMap<>();
        fields.objects("columns").forEach(column -> columns.put(column.string("name"), column.intValue("id")));
        return new PartLabel(fields.string("origin"), PartId.parse(fields.string("part")), fields.string("file"),
                columns);
    }
}

package io.millrace.formats.output;

import io.millrace.formats.layout.SchemalessLayout;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.dynamic.DynamicGroups;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.JsonEntries;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.PathColumns;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.dynamic.TypedPath;
import io.millrace.values.type.dynamic.VariantType;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Writes a Dynamic, Variant or JSON column as {@link SchemalessLayout} describes it. Used by one thread, for one column. */
final class NativeSchemalessOutput {
    private static final int REVISION_WITH_SECOND_VERSION = 54_473;

    private final FormatSettings settings;
    private final boolean isFlattened;
    private final boolean isFirstVersion;
    private final ByteSink prefix;
    private final ByteSink out;
    private final BiConsumer<DataType, Column> inner;
    private final ByteSink scratch = new ByteSink(64);

    /** @param inner writes a column of any type to the same sinks */
    NativeSchemalessOutput(FormatSettings settings, int clientRevision, ByteSink prefix, ByteSink out,
            BiConsumer<DataType, Column> inner) {
        this.settings = settings;
        this.isFlattened = settings
                .isOn(FormatSetting.OUTPUT_FORMAT_NATIVE_USE_FLATTENED_DYNAMIC_AND_JSON_SERIALIZATION);
        this.isFirstVersion = !isFlattened && clientRevision < REVISION_WITH_SECOND_VERSION;
        this.prefix = prefix;
        this.out = out;
        this.inner = inner;
    }

    void write(SchemalessType type, Column column) {
        switch (type) {
            case VariantType variant -> variant(variant, column);
            case DynamicType dynamic -> dynamic(dynamic, column);
            case JsonType json when settings.isOn(FormatSetting.OUTPUT_FORMAT_NATIVE_WRITE_JSON_AS_STRING) ->
                texts(json, column);
            case JsonType json -> objects(json, column);
        }
    }

    private void variant(VariantType type, Column column) {
        prefix.putLittleEndian(SchemalessLayout.BYTE_FOR_EACH_ROW, 8);
        DynamicGroups groups = new DynamicGroups(column);
        int[] places = type.places(groups);
        for (int row = 0; row < column.rowCount(); row++) {
            out.put(places[groups.groupAt(row)]);
        }
        List<DataType> present = IntStream.range(0, groups.size()).mapToObj(groups::type).toList();
        for (DataType member : type.members()) {
            int group = present.indexOf(member);
            inner.accept(member, group < 0 ? member.newBuilder(0).build() : groups.unpack(group));
        }
    }

    private void header(int firstVersion, Collection<String> names, Charset charset) {
        prefix.putLittleEndian(
                isFirstVersion ? firstVersion : isFlattened ? SchemalessLayout.FLATTENED : SchemalessLayout.SECOND, 8);
        if (isFirstVersion) {
            prefix.putVarint(names.size());
        }
        prefix.putVarint(names.size());
        for (String name : names) {
            byte[] bytes = name.getBytes(charset);
            prefix.putSized(bytes, 0, bytes.length);
        }
    }

    private void dynamic(DynamicType type, Column column) {
        DynamicGroups groups = new DynamicGroups(column);
        Map<String, Integer> groupOfVariant = new TreeMap<>();
        for (int group = 0; group < groups.size(); group++) {
            if (!groups.isNull(group) && (isFlattened || groupOfVariant.size() < type.maxTypes())) {
                groupOfVariant.put(groups.type(group).text(), group);
            }
        }
        header(SchemalessLayout.FIRST_DYNAMIC, groupOfVariant.keySet(), StandardCharsets.UTF_8);
        if (!isFlattened) {
            prefix.putLittleEndian(SchemalessLayout.BYTE_FOR_EACH_ROW, 8);
            groupOfVariant.put(SchemalessLayout.SHARED_VARIANT, -1);
        }
        List<Integer> variants = List.copyOf(groupOfVariant.values());
        int shared = variants.indexOf(-1);
        int nulls = isFlattened ? variants.size() : SchemalessLayout.NULL_VARIANT;
        int[] variantOfGroup = new int[groups.size()];
        Arrays.setAll(variantOfGroup,
                group -> groups.isNull(group) ? nulls : variants.contains(group) ? variants.indexOf(group) : shared);
        for (int row = 0; row < column.rowCount(); row++) {
            out.putLittleEndian(variantOfGroup[groups.groupAt(row)], SchemalessLayout.indexBytes(variants.size()));
        }
        for (int group : variants) {
            if (group >= 0) {
                inner.accept(groups.type(group), groups.unpack(group));
            } else {
                sharedValues(column, row -> variantOfGroup[groups.groupAt(row)] == shared);
            }
        }
    }

    private void sharedValues(Column column, IntPredicate isShared) {
        ValueWriter writer = DynamicType.DYNAMIC.newWriter(SchemalessLayout.BINARY);
        for (int row = 0; row < column.rowCount(); row++) {
            if (isShared.test(row)) {
                writer.binary(column, row, scratch);
                moveScratch(out);
            }
        }
    }

    private void texts(JsonType type, Column column) {
        prefix.putLittleEndian(SchemalessLayout.JSON_AS_TEXT, 8);
        ValueWriter writer = type.newWriter(settings);
        for (int row = 0; row < column.rowCount(); row++) {
            writer.json(column, row, scratch);
            moveScratch(out);
        }
    }

    private void objects(JsonType type, Column column) {
        JsonEntries entries = new JsonEntries(type, SchemalessLayout.BINARY);
        Set<String> chosen = new HashSet<>();
        for (int row = 0; row < column.rowCount(); row++) {
            for (entries.open(column, row); (isFlattened || chosen.size() < type.maxPaths()) && entries.advance();) {
                if (!entries.isTyped()) {
                    chosen.add(entries.latin1Path());
                }
            }
        }
        List<String> paths = chosen.stream().sorted().toList();
        header(SchemalessLayout.FIRST_JSON, paths, StandardCharsets.ISO_8859_1);
        PathColumns typed = new PathColumns(column);
        for (TypedPath path : type.typedPaths()) {
            inner.accept(path.type(), typed.typed(path));
        }
        PathColumns others = new PathColumns(column);
        for (String path : paths) {
            Allowance.checkCurrent();
            dynamic(type.dynamic(), others.dynamic(path.getBytes(StandardCharsets.ISO_8859_1)));
        }
        if (!isFlattened) {
            sharedPaths(column, entries, chosen, chosen.size() == type.maxPaths());
        }
    }

    private void sharedPaths(Column column, JsonEntries entries, Set<String> chosen, boolean mayHaveMore) {
        ByteSink paths = new ByteSink(64);
        ByteSink values = new ByteSink(64);
        long count = 0;
        for (int row = 0; row < column.rowCount(); row++) {
            for (entries.open(column, row); mayHaveMore && entries.advance();) {
                if (!entries.isTyped() && !chosen.contains(entries.latin1Path())) {
                    entries.writePath(scratch);
                    moveScratch(paths);
                    entries.writeBinary(scratch);
                    moveScratch(values);
                    count++;
                }
            }
            out.putLittleEndian(count, 8);
        }
        out.put(paths.array(), 0, paths.length());
        out.put(values.array(), 0, values.length());
    }

    /** As a String value. */
    private void moveScratch(ByteSink to) {
        to.putSized(scratch.array(), 0, scratch.length());
        scratch.clear();
    }
}

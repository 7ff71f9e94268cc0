package io.millrace.sql.function.geo;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.dynamic.MemberPacker;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.geo.GeoKind;
import io.millrace.values.type.geo.WktReader;
import io.millrace.values.type.geo.WktWriter;
import io.millrace.values.type.string.StringType;
import java.util.EnumMap;
import java.util.Map;

/** Geometry to and from well-known text. */
public final class WktFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("wkt", Takes.takes(Takes.ANYTHING), (a, c) -> write(a.getFirst().type()), Trait.MAY_THROW,
                Trait.ANY_CASE);
        r.add("readWKT", Takes.takes(Takes.TEXT),
                (a, c) -> new Resolved(VariantType.GEOMETRY, (columns, n) -> readAny(columns[0])), Trait.MAY_THROW,
                Trait.ANY_CASE);
        for (GeoKind kind : GeoKind.values()) {
            r.add("readWKT" + kind.type().text(), Takes.takes(Takes.TEXT),
                    (a, c) -> new Resolved(kind.type(), (columns, n) -> read(kind, columns[0])), Trait.MAY_THROW);
        }
    }

    private static Resolved write(DataType type) {
        GeoKind kind = GeoKind.of(type)
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Function wkt needs a geometry type, not " + type.text()));
        return new Resolved(StringType.STRING, (columns, n) -> {
            Column shapes = Columns.full(columns[0]);
            return Kernels.strings(n, (row, out) -> WktWriter.write(kind, shapes, row, out));
        });
    }

    private static Column read(GeoKind kind, Column texts) {
        StringInput in = StringInput.of(texts);
        WktReader reader = new WktReader();
        ColumnBuilder out = kind.type().newBuilder(texts.rowCount());
        for (int row = 0; row < texts.rowCount(); row++) {
            reader.open(in.bytes(), in.start(row), in.end(row)).read(kind, out);
        }
        return out.build();
    }

    private static Column readAny(Column texts) {
        StringInput in = StringInput.of(texts);
        WktReader reader = new WktReader();
        Map<GeoKind, MemberPacker> packers = new EnumMap<>(GeoKind.class);
        return Kernels.strings(texts.rowCount(), (row, out) -> {
            GeoKind kind = reader.open(in.bytes(), in.start(row), in.end(row)).peekKind();
            MemberPacker packer = packers.computeIfAbsent(kind, each -> new MemberPacker(each.type()));
            reader.read(kind, packer.begin());
            packer.end(out);
        });
    }
}

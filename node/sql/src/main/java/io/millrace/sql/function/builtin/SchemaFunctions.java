package io.millrace.sql.function.builtin;

import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.formats.capnproto.schema.ShownCapn;
import io.millrace.formats.layout.SchemalessLayout;
import io.millrace.formats.protobuf.ShownProto;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Structure;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.function.BiFunction;

/** The schemas that formats generate for columns. */
final class SchemaFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        add(r, "Protobuf", ShownProto::of);
        add(r, "CapnProto", ShownCapn::of);
    }

    private static void add(FunctionRegistry.Registration r, String format, BiFunction<Schema, String, String> shown) {
        String name = "structureTo" + format + "Schema";
        r.add(name, takes(TEXT).optional(TEXT), (a, c) -> {
            List<Field> given = Structure.parse(Signatures.constantString(name, a, 0), name, ErrorCode.SYNTAX_ERROR);
            Schema columns = Structure.asInTable(given, SettingValues.DEFAULTS);
            SchemalessLayout.checkFormat(format, columns, false);
            return Kernels.constantString(
                    shown.apply(columns, a.size() > 1 ? Signatures.constantString(name, a, 1) : "Message"));
        });
    }
}

package io.millrace.sql.function.json;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.tuple.SchemalessSubcolumns;
import io.millrace.sql.function.tuple.Subcolumn;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.DynamicGroups;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Functions that take a Dynamic or Variant value as it is: its type, and whether it is NULL. */
public final class DynamicFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("dynamicType", Takes.takes(DynamicType.class::isInstance), (a, c) -> typeNames(), Trait.HANDLES_NULLS);
        r.add("dynamicElement", Takes.takes(DynamicType.class::isInstance, Takes.ANYTHING), (a, c) -> {
            DataType type = DataTypes.parse(Signatures.constantString("dynamicElement", a, 1));
            return SchemalessSubcolumns.ofType(type).ofFirstArgument();
        }, Trait.HANDLES_NULLS, Trait.PLAIN_RESULT);
        r.add("variantType", Takes.takes(VariantType.class::isInstance),
                (a, c) -> memberNames((VariantType) a.getFirst().type()), Trait.HANDLES_NULLS);
        r.add("variantElement", Takes.takes(Takes.ANYTHING, Takes.TEXT).optional(Takes.ANYTHING), (a, c) -> member(a),
                Trait.HANDLES_NULLS, Trait.PLAIN_RESULT);
        r.overload("isNull", DynamicFunctions::hasDynamic, (a, c) -> nullTest("isNull", a, true), Trait.HANDLES_NULLS);
        r.overload("isNotNull", DynamicFunctions::hasDynamic, (a, c) -> nullTest("isNotNull", a, false),
                Trait.HANDLES_NULLS);
        r.overload("coalesce", DynamicFunctions::hasDynamic, DynamicFunctions::coalesce, Trait.HANDLES_NULLS);
        r.overload("ifNull", a -> a.size() == 2 && hasDynamic(a), DynamicFunctions::coalesce, Trait.HANDLES_NULLS);
        r.overload("isNotDistinctFrom", a -> a.size() == 2 && hasDynamic(a), DynamicFunctions::notDistinct,
                Trait.HANDLES_NULLS);
        for (String name : List.of("less", "lessOrEquals", "greater", "greaterOrEquals")) {
            refuse(r, name, a -> !hasDynamic(a) && hasSchemaless(a));
        }
        refuse(r, "greatest", DynamicFunctions::hasSchemaless);
        refuse(r, "least", DynamicFunctions::hasSchemaless);
    }

    private static boolean hasDynamic(List<Argument> a) {
        return a.stream().anyMatch(each -> each.type() instanceof MixedType);
    }

    private static boolean hasSchemaless(List<Argument> a) {
        return a.stream().anyMatch(each -> SchemalessType.isIn(each.type()));
    }

    private static void refuse(FunctionRegistry.Registration r, String name, Predicate<List<Argument>> when) {
        r.overload(name, when, (a, c) -> {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Function " + name
                            + " needs an order, and Dynamic, Variant and JSON values have none. Cast them first");
        }, Trait.HANDLES_NULLS);
    }

    private static Resolved typeNames() {
        return new Resolved(new LowCardinalityType(StringType.STRING), (columns, n) -> {
            DynamicGroups groups = new DynamicGroups(columns[0]);
            Column names = Kernels.strings(groups.size(),
                    (group, out) -> out.put(groups.isNull(group) ? "None" : groups.type(group).text()));
            return new DictionaryColumn(names, false, IntStream.range(0, n).map(groups::groupAt).toArray(), 0, n);
        });
    }

    private static Resolved memberNames(VariantType variant) {
        EnumType type = new EnumType(1, IntStream.range(-1, variant.members().size())
                .mapToObj(i -> new EnumType.Entry(i < 0 ? "None" : variant.members().get(i).text(), (byte) i))
                .sorted(Comparator.comparingInt(EnumType.Entry::value))
                .toList());
        return new Resolved(type, (columns, n) -> {
            DynamicGroups groups = new DynamicGroups(columns[0]);
            int[] places = variant.places(groups);
            return Kernels.longs(type, n, row -> places[groups.groupAt(row)]);
        });
    }

    /** Also through arrays. The third argument is the result if there is no such member. */
    private static Resolved member(List<Argument> a) {
        DataType inner = a.getFirst().type();
        while (inner instanceof ArrayType array) {
            inner = array.element();
        }
        String name = DataTypes.parse(Signatures.constantString("variantElement", a, 1)).text();
        Subcolumn found = inner instanceof VariantType ? Subcolumn.find(a.getFirst().type(), name) : null;
        if (found != null) {
            return found.ofFirstArgument();
        }
        if (a.size() == 3 && inner instanceof VariantType) {
            return new Resolved(a.getLast().type(), (columns, n) -> columns[2]);
        }
        throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                "Function variantElement needs a Variant with the type " + name + ", not " + inner.text());
    }

    private static Resolved nullTest(String name, List<Argument> a, boolean wanted) {
        Signatures.count(name, a, 1);
        return new Resolved(NumberType.UINT8, (columns, n) -> Kernels.longs(NumberType.UINT8, n,
                row -> isNull(a, columns, 0, row) == wanted ? 1 : 0));
    }

    private static boolean isNull(List<Argument> a, Column[] columns, int index, int row) {
        return DynamicType.isNull(a.get(index).type(), columns[index], row);
    }

    private static Resolved notDistinct(List<Argument> arguments, FunctionContext context) {
        Resolved equals = FunctionBinder.bind("equals", arguments, context);
        Conversion toTruth = Casts.of(equals.type(), new NullableType(NumberType.UINT8), context.serverZone());
        return new Resolved(NumberType.UINT8, (columns, n) -> {
            Column same = Columns.full(toTruth.apply(equals.kernel().apply(columns, n)));
            return Kernels.longs(NumberType.UINT8, n,
                    row -> !same.isNull(row) ? Cells.integer(Cells.plain(same), row, false)
                            : isNull(arguments, columns, 0, row) && isNull(arguments, columns, 1, row) ? 1 : 0);
        });
    }

    private static Resolved coalesce(List<Argument> arguments, FunctionContext context) {
        DataType type = CastSettings.commonOrVariant(arguments.stream().map(Argument::type).toList(), context);
        return ArgumentCasts.casting(any -> type, (a, c) -> new Resolved(type, (columns, n) -> {
            ColumnBuilder out = type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                int first = 0;
                while (first < columns.length - 1 && isNull(a, columns, first, row)) {
                    first++;
                }
                out.appendFrom(columns[first], row);
            }
            return out.build();
        })).resolve(arguments, context);
    }
}

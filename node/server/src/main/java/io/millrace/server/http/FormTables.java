package io.millrace.server.http;

import io.millrace.database.session.QueryService;
import io.millrace.database.session.TemporaryTable;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.InputFormats;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The external tables of a request: each file of its form, described by the parameters {@code NAME_structure} or {@code NAME_types}, and
 * {@code NAME_format}. Owned by the request's worker.
 */
final class FormTables implements AutoCloseable {
    private record Described(Schema schema, String format, byte[] bytes) {}

    private final Map<String, Described> files = new LinkedHashMap<>();
    private final List<TemporaryTable> tables = new ArrayList<>();

    /** Notes a file, and removes the parameters that describe it. */
    void add(UrlEncoding.Pair file, List<UrlEncoding.Pair> parameters) {
        String name = file.name();
        if (files.containsKey(name)) {
            throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS,
                    "The form has the external table " + name + " twice");
        }
        Optional<String> structure = take(name + "_structure", parameters);
        Optional<String> types = take(name + "_types", parameters);
        String columns = structure.or(() -> types)
                .filter(text -> !text.isBlank())
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS, "External table " + name
                        + " needs the parameter " + name + "_structure or " + name + "_types"));
        files.put(name, new Described(schema(columns), take(name + "_format", parameters).orElse("TabSeparated"),
                file.value()));
    }

    private static Optional<String> take(String name, List<UrlEncoding.Pair> parameters) {
        Optional<String> value = parameters.reversed()
                .stream()
                .filter(pair -> pair.name().equals(name))
                .findFirst()
                .map(UrlEncoding.Pair::text);
        parameters.removeIf(pair -> pair.name().equals(name));
        return value;
    }

    /** Both kinds of list are written like the elements of a tuple. Columns without names are called _1, _2 and so on. */
    private static Schema schema(String columns) {
        TupleType tuple = (TupleType) DataTypes.parse("Tuple(" + columns + ")");
        return new Schema(IntStream.range(0, tuple.innerTypes().size())
                .mapToObj(i -> new Field(tuple.names().isEmpty() ? "_" + (i + 1) : tuple.names().get(i),
                        tuple.innerTypes().get(i)))
                .toList());
    }

    /** Reads the rows of all files. */
    void decode(Supplier<FormatSettings> settings, QueryService queries) {
        files.forEach((name, file) -> {
            TemporaryTable table = TemporaryTable.external(name, file.schema(), queries.newAllowance());
            tables.add(table);
            try (Allowance decoding = queries.newAllowance()) {
                table.add(decoding.during(() -> {
                    BlockBuilder rows = new BlockBuilder(file.schema(), 1, null);
                    InputFormats.decoder(file.format(), file.schema(), settings.get())
                            .decode(file.bytes(), 0, file.bytes().length, rows);
                    return rows.build();
                }));
            } catch (DecoderUnavailableException e) {
                throw e.toUser("external table " + name);
            } catch (UserException e) {
                throw e.withDetail(": in external table " + name);
            }
        });
        files.clear();
    }

    Collection<TemporaryTable> tables() {
        return tables;
    }

    @Override
    public void close() {
        tables.forEach(TemporaryTable::close);
    }
}

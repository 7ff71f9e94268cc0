package io.millrace.database.statement.define;

import io.millrace.catalog.definition.EngineName;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.file.FileFunction;
import io.millrace.database.table.file.FileTable;
import io.millrace.formats.compression.FileCompression;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.table.FileCall;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The part of {@link InferredColumns} for files. A table {@code AS file(…)} becomes a File table. Besides the columns, the definition
 * gets the format and the format settings that they were found with, because the table is later read without this session.
 */
record InferredFileTable(ServerDefaults server, QueryContext context) {

    static boolean isNeeded(DdlStatement.CreateTable create) {
        return functionOf(create).isPresent() || (create.as() == null && create.definition().columns().isEmpty()
                && FileTable.namesPath(create.storage()));
    }

    private static Optional<Expression.FunctionCall> functionOf(DdlStatement.CreateTable create) {
        return create.as() instanceof DdlStatement.CreateSource.OfFunction(Expression.FunctionCall call)
                && call.name().equals(FileCall.FUNCTION) && create.storage().engine() == null ? Optional.of(call)
                        : Optional.empty();
    }

    DdlStatement.CreateTable complete(DdlStatement.CreateTable s) {
        DdlStatement.Storage storage = s.storage();
        FileCall written = FileFunction.evaluate(functionOf(s).orElseGet(() -> callOf(storage)), context);
        List<Setting> settings = withSessions(storage.settings());
        boolean hasColumns = !s.definition().columns().isEmpty();
        FileCall call = new FileFunction(server).complete(
                hasColumns ? new FileCall(written.path(), written.format(), Optional.of(new Schema(List.of())),
                        written.compression()) : written,
                context.settings().with(storage.settings()).formats(server.formats()), context);
        List<Expression> arguments = Stream
                .concat(Stream.of(call.format().orElseThrow(), call.path()),
                        call.compression().map(FileCompression::text).stream())
                .<Expression> map(Literal.StringLiteral::new)
                .toList();
        DdlStatement.TableElements definition = hasColumns
                ? s.definition()
                : s.definition().withColumns(Definitions.written(call.structure().orElseThrow()));
        DdlStatement.Engine engine = new DdlStatement.Engine(EngineName.FILE.text(), arguments);
        return s.with(definition, storage.withEngine(engine).withSettings(settings))
                .with(null);
    }

    private static Expression.FunctionCall callOf(DdlStatement.Storage storage) {
        List<Expression> arguments = new ArrayList<>(Objects.requireNonNull(storage.engine()).argumentList());
        Collections.swap(arguments, 0, 1);
        arguments.add(2, new Literal.StringLiteral("auto"));
        return Expression.FunctionCall.of(FileCall.FUNCTION, arguments);
    }

    /** The table's settings, plus the session's format settings for reading. */
    private List<Setting> withSessions(List<Setting> own) {
        Set<String> written = Settings.texts(own).keySet();
        List<Setting> all = new ArrayList<>(own);
        new TreeMap<>(context.settings().withoutSecrets().texts()).forEach((name, value) -> {
            if (FormatSettings.isKnown(name) && !written.contains(name) && !name.contains("output")
                    && !name.contains("infer") && !name.contains("registry")) {
                all.add(new Setting(name, new Literal.StringLiteral(value)));
            }
        });
        return all;
    }
}

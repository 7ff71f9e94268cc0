package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Setting;
import java.util.List;
import java.util.stream.Stream;

/** The engine and keys of {@code CREATE TABLE … AS other}: what is written, and the rest from the other table. */
public final class CopiedStorage {
    private CopiedStorage() {}

    public static DdlStatement.Storage of(DdlStatement.CreateTable statement, TableEntry other) {
        DdlStatement.Storage own = statement.storage();
        DdlStatement.Storage copied = other.storage();
        DdlStatement.Engine engine = own.engine();
        if (engine != null && !(statement.definition().isEmpty() && other.kind().has(TableKind.Feature.PARTS)
                && takesKeys(engine))) {
            return own;
        }
        // The primary key and the sampling key must fit the sorting key, so they are copied only with it.
        DdlStatement.Storage sorting = own.orderBy() == null && own.primaryKey() == null ? copied : own;
        return new DdlStatement.Storage(engine != null ? engine : copied.engine(),
                own.partitionBy() != null ? own.partitionBy() : copied.partitionBy(),
                sorting.primaryKey(), sorting.orderBy(), own.sampleBy() != null ? own.sampleBy() : sorting.sampleBy(),
                engine != null || !own.ttl().isEmpty() ? own.ttl() : copied.ttl(),
                engine != null ? own.settings() : merged(own.settings(), copied.settings()));
    }

    private static boolean takesKeys(DdlStatement.Engine engine) {
        return EngineName.find(engine.name()).filter(name -> name.kind().has(TableKind.Feature.PARTS)).isPresent()
                && EngineArguments.of(engine).oldSyntax().isEmpty();
    }

    private static List<Setting> merged(List<Setting> own, List<Setting> copied) {
        List<String> written = own.stream().map(Setting::name).toList();
        return Stream.concat(own.stream(), copied.stream().filter(setting -> !written.contains(setting.name())))
                .toList();
    }
}

package io.millrace.database.table.definition;

import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.file.NodeFiles;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.text.FormatSettings;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a table's defaults, keys and views are evaluated with. They belong to no session, so the server's settings count.
 *
 * @param contexts      gives a new context for each evaluation
 * @param files         the only files that a statement or a definition may reach
 * @param allowedHosts  the only hosts whose URLs a definition may name, as of now
 * @param s3            what the configuration says about addresses in S3, as of now
 */
public record ServerDefaults(Supplier<QueryContext> contexts, ZoneId zone, FormatSettings formats,
        NodeFiles files, Supplier<AllowedHosts> allowedHosts, Supplier<S3Endpoints> s3, Definers definers) {
    /** Knows no definer. */
    public ServerDefaults(Supplier<QueryContext> contexts, ZoneId zone, FormatSettings formats, NodeFiles files,
            Supplier<AllowedHosts> allowedHosts, Supplier<S3Endpoints> s3) {
        this(contexts, zone, formats, files, allowedHosts, s3, Definers.NONE);
    }

    public ServerDefaults withDefiners(Definers known) {
        return new ServerDefaults(contexts, zone, formats, files, allowedHosts, s3, known);
    }

    /** A new context, with the rights that the query of a view or dictionary has. */
    public QueryContext contextOf(TableEntry stored) {
        return contexts.get().as(definers.of(stored));
    }

    /** The same, with contexts that find dictionaries among these tables. */
    public ServerDefaults withDictionaries(TableResolver tables) {
        return new ServerDefaults(() -> contexts.get().useDictionaries(tables), zone, formats, files,
                allowedHosts, s3, definers);
    }

    /** Allows no host, and keeps the files of tables beside those of users. */
    public ServerDefaults(Supplier<QueryContext> contexts, ZoneId zone, FormatSettings formats, Path userFilesPath) {
        this(contexts, zone, formats,
                new NodeFiles(userFilesPath, userFilesPath.resolveSibling(NodeFiles.TABLE_FILES),
                        _ -> Optional.empty()),
                () -> AllowedHosts.NONE, () -> S3Endpoints.NONE);
    }
}

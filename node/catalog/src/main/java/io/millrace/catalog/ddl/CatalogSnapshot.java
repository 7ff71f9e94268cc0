package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.coordination.ddl.DdlSnapshot;
import java.nio.charset.StandardCharsets;

/** A catalog as the snapshot that stands for the statements that it is made of: the text is that of a stored catalog. */
public final class CatalogSnapshot {
    private CatalogSnapshot() {}

    public static DdlSnapshot of(Catalog catalog) {
        return new DdlSnapshot(catalog.ddlIndex(), new String(CatalogCodec.encode(catalog), StandardCharsets.UTF_8));
    }

    public static Catalog catalog(DdlSnapshot snapshot) {
        return CatalogCodec.decode(snapshot.text().getBytes(StandardCharsets.UTF_8));
    }
}

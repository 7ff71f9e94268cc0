package io.millrace.pipelines.naming;

import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * The lake that a user has named, and the place of a table in it. Pure.
 *
 * @param place          as the user has written it
 * @param settings       those that the user gave for the Iceberg table
 * @param collectionKeys the keys that its named collection has
 * @param isBesideTable  whether a MergeTree table gets the rows too
 */
public record LakeRequest(String place, List<Setting> settings, Set<String> collectionKeys, boolean isBesideTable) {
    /** What a place is, by its spelling. */
    public enum Kind {
        COLLECTION, URL, DIRECTORY;

        public static Kind of(String place) {
            return place.matches("\\w+") ? COLLECTION : place.contains(":") ? URL : DIRECTORY;
        }
    }

    public LakeRequest {
        settings = List.copyOf(settings);
        collectionKeys = Set.copyOf(collectionKeys);
    }

    private boolean has(IcebergSetting key) {
        return collectionKeys.contains(key.key())
                || settings.stream().anyMatch(given -> given.name().equals(key.key()));
    }

    public boolean hasCatalog() {
        return has(IcebergSetting.STORAGE_CATALOG_URL);
    }

    /** Whether the tables are written to a file system, also if a named collection has the path. */
    public boolean isDirectory() {
        return Kind.of(place) == Kind.DIRECTORY || collectionKeys.contains("path");
    }

    /** A catalog chooses the folder itself. */
    public String engine(QualifiedName table) {
        String address = SqlText.string(hasCatalog() ? place : below(table));
        return switch (Kind.of(place)) {
            case COLLECTION ->
                (isDirectory() ? "IcebergLocal(" : "IcebergS3(") + SqlText.identifier(place)
                        + (hasCatalog() ? "" : ", filename = " + SqlText.string(path(table, "/"))) + ")";
            case URL -> "IcebergS3(" + address + ")";
            case DIRECTORY -> "IcebergLocal(" + address + ")";
        };
    }

    /** The given ones, and those that a catalog needs besides. */
    public List<Setting> settingsOf(QualifiedName table) {
        List<Setting> all = new ArrayList<>();
        if (hasCatalog() && !has(IcebergSetting.STORAGE_CATALOG_TYPE)) {
            all.add(new Setting(IcebergSetting.STORAGE_CATALOG_TYPE.key(), new Literal.StringLiteral("rest")));
        }
        if (hasCatalog() && !has(IcebergSetting.ICEBERG_TABLE_NAME)) {
            all.add(new Setting(IcebergSetting.ICEBERG_TABLE_NAME.key(), new Literal.StringLiteral(path(table, "."))));
        }
        all.addAll(settings);
        return all;
    }

    /** Where other engines find the table, as the end of a sentence. It quotes no value of a collection. */
    public String whereabouts(QualifiedName table) {
        if (hasCatalog()) {
            return "in the catalog, " + (has(IcebergSetting.ICEBERG_TABLE_NAME) ? "under its iceberg_table_name"
                    : "as " + path(table, "."));
        }
        return switch (Kind.of(place)) {
            case COLLECTION -> "in the folder " + path(table, "/") + " below the URL of the collection " + place;
            case URL -> "at " + below(table);
            case DIRECTORY -> "in the node's directory " + below(table)
                    + (place.startsWith("/") ? "" : ", below user_files_path");
        };
    }

    private String below(QualifiedName table) {
        return place + (place.endsWith("/") ? "" : "/") + path(table, "/");
    }

    private static String path(QualifiedName table, String separator) {
        return step(String.valueOf(table.database())) + separator + step(table.name());
    }

    /** Without a character that means something in a URL, and still different for different names. */
    private static String step(String name) {
        return name.matches("[\\w-]+") ? name : PlainNames.of(name) + "_" + HexFormat.of().toHexDigits(name.hashCode());
    }

    @Override
    public String toString() {
        return "LakeRequest[" + Kind.of(place) + "]"; // its settings may have keys
    }
}

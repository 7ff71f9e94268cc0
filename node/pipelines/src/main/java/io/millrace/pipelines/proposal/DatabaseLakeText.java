package io.millrace.pipelines.proposal;

import io.millrace.database.table.iceberg.IcebergArguments;
import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.ingest.settings.MirrorLakeSettings;
import io.millrace.pipelines.naming.LakeRequest;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Writes what the proposal of a mirrored database says about its lake. Tables come at any time, so their keys are kept in a named collection. Pure. */
record DatabaseLakeText(LakeRequest request, String database) {
    /** Returns the value of the database's setting. */
    String place() {
        return request.settings().isEmpty() ? request.place() : database.replaceAll("\\W", "_") + "_lake";
    }

    /** @throws UserException BAD_ARGUMENTS (36) for settings that the tables could not get */
    Optional<Proposal.Line> collection() {
        if (request.settings().isEmpty()) {
            return Optional.empty();
        }
        LakeRequest.Kind kind = LakeRequest.Kind.of(request.place());
        if (kind == LakeRequest.Kind.COLLECTION || (kind == LakeRequest.Kind.DIRECTORY && !request.hasCatalog())) {
            throw refusal(request.settings().getFirst(),
                    kind == LakeRequest.Kind.COLLECTION ? "Put it into the collection " + request.place()
                            : "A directory without a catalog takes no settings");
        }
        String place = request.place() + (request.place().endsWith("/") ? "" : "/");
        return Optional.of(PipelineText.statement("lake_collection",
                "CREATE NAMED COLLECTION " + SqlText.identifier(place()) + " AS\n    "
                        + (kind == LakeRequest.Kind.URL ? "url = " : "path = ") + SqlText.string(place)
                        + request.settings().stream().map(DatabaseLakeText::entry).collect(Collectors.joining()),
                "Holds the address and the keys of the lake, for all of its tables."));
    }

    private static String entry(Setting setting) {
        return ",\n    "
                + IcebergArguments.collectionKeyOf(setting.name())
                        .filter(_ -> !setting.name().equals(IcebergSetting.ICEBERG_TABLE_NAME.key()))
                        .orElseThrow(() -> refusal(setting, "It is no setting that all of its tables can share"))
                + " = "
                + SqlText.literal(Objects.requireNonNull(setting.value()));
    }

    private static UserException refusal(Setting setting, String reason) {
        return new UserException(ErrorCode.BAD_ARGUMENTS,
                "The lake of a mirrored database cannot take " + setting.name() + " here. " + reason);
    }

    Proposal.Line note() {
        return Proposal.Line.note("lakes", "",
                "Each table with a key also gets an Iceberg table that stays equal to it: "
                        + request.whereabouts(QualifiedName.of(database, "TABLE")) + "."
                        + (request.isDirectory()
                                ? " On several nodes, all must see that directory, and the database needs "
                                        + MirrorLakeSettings.SHARED_DIRECTORY + " = 1."
                                : ""));
    }
}

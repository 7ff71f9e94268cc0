package io.millrace.pipelines.state;

import io.millrace.catalog.definition.Catalog;
import io.millrace.database.system.RefreshStatus;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.pipelines.mirror.Mirrors;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** How far the Iceberg tables of mirrored databases are. Pure. */
record MirrorLakes(Catalog catalog, List<Mirrors.Problem> problems, List<RefreshStatus> refreshes) {
    /** Whether the problem is that of a lake. The other problems of a database are those of topics without a mirror. */
    boolean has(Mirrors.Problem problem) {
        return MirrorTables.all(catalog).anyMatch(mirror -> isOf(problem, mirror));
    }

    private boolean isOf(Mirrors.Problem problem, MirrorTables mirror) {
        return problem.topic().equals(mirror.topic()) && mirror.listingIn(catalog)
                .filter(topics -> topics.uuid().toString().equals(problem.table()))
                .isPresent();
    }

    private Optional<RefreshStatus> viewOf(MirrorTables mirror) {
        return refreshes.stream().filter(status -> status.view().name().equals(mirror.lakeViewName())).findFirst();
    }

    /** Returns a time before which the lake has all rows that the mirror had. */
    Optional<Instant> asOf(MirrorTables mirror) {
        return viewOf(mirror).map(RefreshStatus::successStartMs)
                .filter(timeMs -> timeMs > 0)
                .map(Instant::ofEpochMilli);
    }

    String errorOf(MirrorTables mirror) {
        return problems.stream()
                .filter(problem -> isOf(problem, mirror))
                .findFirst()
                .map(Mirrors.Problem::text)
                .or(() -> viewOf(mirror).map(RefreshStatus::error))
                .orElse("");
    }
}

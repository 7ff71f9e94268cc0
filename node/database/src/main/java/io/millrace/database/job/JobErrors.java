package io.millrace.database.job;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.owner.PresentOwners;
import io.millrace.sql.access.Ownership;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Who may read the error, the warning and the obstacle of a job, which can quote its source and all that its views read or write. Pure. */
final class JobErrors {
    private JobErrors() {}

    /** The tables that a job can quote, for as long as the catalog has its view. */
    static List<Job.Quoted> quotedBy(Job job, Catalog catalog) {
        return quotedBy(job, catalog, PresentOwners.of(catalog)).toList();
    }

    private static Stream<Job.Quoted> quotedBy(Job job, Catalog catalog, Ownership ownership) {
        // The view of a POPULATE has the job's id. It may be under another name, beside the view that it replaces.
        Stream<QualifiedName> ends = Stream.concat(
                catalog.byUuid(job.subject().source()).map(TableEntry::name).stream(),
                Stream.of(job.fullName()));
        Stream<QualifiedName> view = catalog.byUuid(job.id()).map(TableEntry::name).stream();
        return Stream
                .concat(ends.flatMap(name -> Stream.concat(Stream.of(name), ownership.quotedBy(name).stream())),
                        view.flatMap(name -> ownership.quotedBy(name).stream()))
                .distinct()
                .map(name -> new Job.Quoted(Objects.requireNonNull(name.database()), name.name()));
    }

    static boolean areShownTo(Principal viewer, Job job, Optional<Job.End> end, Catalog catalog) {
        List<Job.Quoted> stored = end.map(Job.End::quoted).orElse(List.of());
        if (stored.isEmpty() && catalog.entry(job.fullName()).isEmpty()) {
            return viewer.seesEverything(); // nothing tells what the view has read
        }
        return Stream.concat(stored.stream(), quotedBy(job, catalog, viewer.rights().ownership()))
                .allMatch(each -> viewer.seesWhole(each.database(), each.table()));
    }
}

package io.millrace.jobs.state;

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

/**
 * Decides who may read a job's error, its warning and the reason why it waits. These texts can quote values of the source, and of every
 * table that the job's views read or write. So only a user who may read all those tables sees them.
 */
public final class JobErrors {
    private JobErrors() {}

    /** Returns the tables whose data the job's texts can quote. The result is complete only while the catalog has the job's view. */
    public static List<Job.Quoted> quotedBy(Job job, Catalog catalog) {
        return quotedBy(job, catalog, PresentOwners.of(catalog)).toList();
    }

    private static Stream<Job.Quoted> quotedBy(Job job, Catalog catalog, Ownership ownership) {
        // The view of a POPULATE has the job's id as its UUID. While it runs beside the view that it replaces, it has a temporary name.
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

    public static boolean areShownTo(Principal viewer, Job job, Optional<Job.End> end, Catalog catalog) {
        List<Job.Quoted> stored = end.map(Job.End::quoted).orElse(List.of());
        if (stored.isEmpty() && catalog.entry(job.fullName()).isEmpty()) {
            return viewer.seesEverything(); // the view is gone, so the tables that it has read are not known
        }
        return Stream.concat(stored.stream(), quotedBy(job, catalog, viewer.rights().ownership()))
                .allMatch(each -> viewer.seesWhole(each.database(), each.table()));
    }
}

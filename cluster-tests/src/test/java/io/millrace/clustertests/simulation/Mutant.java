package io.millrace.clustertests.simulation;

import static net.bytebuddy.matcher.ElementMatchers.isConstructor;
import static net.bytebuddy.matcher.ElementMatchers.isPublic;
import static net.bytebuddy.matcher.ElementMatchers.named;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.asm.AsmVisitorWrapper;
import net.bytebuddy.asm.MemberSubstitution;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.matcher.ElementMatcher;

/**
 * A known-bad variant of the product. The suite is worth what it finds of these: a mutant that is not caught says that an invariant
 * is not checked, or that the protocol does not need what was broken.
 *
 * @param breaks what the variant does
 */
record Mutant(String name, String breaks, List<Edit> edits) {
    private static final String COMMIT = "io.millrace.coordination.commit.";
    private static final String FENCE = "io.millrace.coordination.fence.WriterFence";
    private static final String MARKS = "io.millrace.coordination.table.JobMarks";
    private static final String REPLICA = "io.millrace.storage.replica.";
    private static final String COVER = "io.millrace.storage.table.PartCover";
    private static final String MERGING = "io.millrace.storage.mergescheduler.";
    private static final String RECOVERY = "io.millrace.storage.partrepair.";
    private static final String QUORUM = "io.millrace.storage.quorum.";
    private static final String MEMORY = "io.millrace.storage.memory.";
    private static final String DATABASE = "io.millrace.database.";
    private static final String CONSUME = "io.millrace.ingest.consume.";

    Mutant {
        edits = List.copyOf(edits);
    }

    /** One method and what is woven around it. */
    record Edit(String type, ElementMatcher.Junction<MethodDescription> method, AsmVisitorWrapper change) {
        Edit(String type, ElementMatcher.Junction<MethodDescription> method, Class<?> advice) {
            this(type, method, Advice.to(advice).on(method));
        }
    }

    private static Mutant of(String name, String breaks, Edit... edits) {
        return new Mutant(name, breaks, List.of(edits));
    }

    private static Edit edit(String type, String method, Class<?> advice) {
        return new Edit(type, named(method), advice);
    }

    /** In a method, calls of another one do nothing and give zero. */
    private static Edit without(String type, String method, String called) {
        return new Edit(type, named(method),
                MemberSubstitution.relaxed().method(named(called)).stub().on(named(method)));
    }

    static List<Mutant> all() {
        return List.of(
                of("no-ledger-version", "ledgers are set whatever their version is",
                        edit(COMMIT + "LedgerAdvance", "expectedVersion", MutantAdvice.AnyVersion.class)),
                of("ledger-before-entry", "the ledger advances in a multi of its own, before the entries",
                        new Edit("io.millrace.coordination.memory.MemoryZnodes", named("multi").and(isPublic()),
                                MutantAdvice.LedgerFirst.class)),
                of("no-fsync-of-parts", "part files are not synced when they are written",
                        edit(MEMORY + "MemoryOutput", "finish", MutantAdvice.NoSync.class)),
                of("no-fsync-of-records", "a power cut may take back the last records",
                        edit(MEMORY + "MemoryMedium", "write", MutantAdvice.RememberRecords.class),
                        edit(MEMORY + "MemoryDisk", "crash", MutantAdvice.TakeBackRecords.class)),
                of("deduplication-from-memory", "block hashes are kept by the process and not in ZooKeeper",
                        edit(COMMIT + "TargetCommit", "hash", MutantAdvice.NoHash.class)),
                of("acknowledge-before-commit", "an INSERT is answered before its multi is sent",
                        edit(REPLICA + "PreparedParts", "commit", MutantAdvice.AnswerFirst.class)),
                of("no-checksum-on-receive", "a received file is believed",
                        edit("io.millrace.storage.store.ReceivedFile", "verifyBytes", MutantAdvice.Skip.class),
                        edit(MEMORY + "MemoryInput", "verify", MutantAdvice.Skip.class),
                        edit("io.millrace.storage.part.PartReader", "verify", MutantAdvice.Skip.class)),
                of("unknown-is-failure", "a lost reply is taken for a refusal",
                        edit(FENCE, "settle", MutantAdvice.SettledAsAbsent.class)),
                of("unknown-is-success", "a lost reply is taken for a success",
                        edit(COMMIT + "Committer", "commit", MutantAdvice.UnknownIsCommitted.class)),
                of("entries-out-of-order", "entries of one reading are applied from the last to the first",
                        edit("io.millrace.coordination.log.LogReader", "read", MutantAdvice.Reverse.class)),
                of("entry-skipped", "of several entries the first is passed over",
                        edit("io.millrace.coordination.log.LogReader", "read", MutantAdvice.SkipFirst.class)),
                of("leftovers-stay", "prepared parts that no log names are not removed",
                        edit(REPLICA + "UndecidedParts", "judgeLeftovers", MutantAdvice.Skip.class)),
                of("leftovers-go-early", "prepared parts are removed before the log is read",
                        new Edit(REPLICA + "UndecidedParts", isConstructor(), MutantAdvice.DiscardAtOnce.class)),
                of("fence-not-raised-to-settle", "the search for a lost multi begins without raising the fence",
                        edit(FENCE, "raiseAbove", MutantAdvice.Skip.class)),
                of("fence-not-raised-at-start", "a start does not raise the fence of the run before",
                        edit(FENCE, "open", MutantAdvice.OpenWithoutRaising.class)),
                of("log-cut-without-looking", "the log is truncated to its end, whoever has read it",
                        edit("io.millrace.coordination.replica.ReplicaRegistry", "lowestAppliedOfLive",
                                MutantAdvice.NobodyIsBehind.class)),
                of("clone-without-index", "a clone takes the parts and forgets some of the index",
                        edit(REPLICA + "Progress", "of", MutantAdvice.LowerIndex.class)),
                of("no-periodic-look", "a replica waits for watches alone",
                        edit(REPLICA + "TableReplica", "await", MutantAdvice.AwaitForever.class)),
                of("duplicates-taken", "messages that are delivered twice are stored twice",
                        without(CONSUME + "BlockFiller", "fill", "readOffset")),
                of("gap-not-counted", "what retention took is passed over without a word",
                        without(CONSUME + "Acquisition", "move", "max")),
                of("failure-swallowed", "what a commit thread throws is lost",
                        edit(CONSUME + "CommitPipeline", "run", MutantAdvice.Swallow.class)),
                of("publish-before-durable", "a replica publishes what its disk does not have yet",
                        edit("io.millrace.storage.table.PartSetChange", "commit",
                                MutantAdvice.SometimesNotDurable.class)),
                of("sources-dropped-early", "sources go before the result is local",
                        without(COVER, "replace", "hasBytes")),
                of("clone-drops-sources", "a clone keeps no stand-ins", without(COVER, "reset", "hasBytes")),
                of("sources-and-result-shown", "stand-ins stay when the result arrives",
                        without(COVER, "arrive", "removeStandIns")),
                of("stand-ins-outlive-drop", "stand-ins stay when their part is dropped",
                        without(COVER, "remove", "removeStandIns")),
                of("merge-without-version", "a merge commits although a merge or drop came after its check",
                        edit(COMMIT + "TableChange", "structureVersions", MutantAdvice.MergeAtAnyVersion.class)),
                of("drop-without-version", "a drop commits although a merge came after its choice",
                        edit(COMMIT + "TableChange", "structureVersions", MutantAdvice.DropAtAnyVersion.class)),
                of("merge-without-check", "a merge does not look whether its sources are still there",
                        edit(MERGING + "MergePublisher", "requireNeighbours", MutantAdvice.Skip.class)),
                of("merge-of-no-neighbours", "a merge leaves out a part between its sources",
                        edit(MERGING + "MergeRunner", "run", MutantAdvice.LeaveOutSecond.class),
                        edit(MERGING + "MergePublisher", "requireNeighbours", MutantAdvice.SkipIfAllThere.class)),
                of("partial-cover-repaired", "any stand-ins count as a whole cover",
                        edit(COVER, "isWhole", MutantAdvice.AlwaysTrue.class)),
                of("mutation-applied-twice", "a rewritten part gets no data version",
                        edit(MERGING + "MutatingRecipe", "dataVersion", MutantAdvice.Skip.class)),
                of("merge-skips-mutation", "a merge of several parts does not apply what they lack",
                        edit(MERGING + "MutatingRecipe", "read", MutationAdvice.NotInMerges.class)),
                of("repair-skips-mutation", "a repair brings deleted rows back",
                        edit(MERGING + "MutatingRecipe", "read", MutationAdvice.NotOnStandIns.class)),
                of("mutation-outlives-kill", "a merge commits a mutation that was killed",
                        edit(MERGING + "MutatingRecipe", "requireNotKilled", MutantAdvice.Skip.class)),
                of("mutation-done-early", "a replica does not wait until its old files are deleted",
                        edit(MERGING + "MutationPurge", "areOldFilesGone", MutantAdvice.AlwaysTrue.class)),
                of("no-repair", "a result that nobody has is waited for forever",
                        edit(REPLICA + "ReplicaChanges", "isUnavailable", MutantAdvice.Skip.class)),
                of("replay-without-checksum", "any rows of the right number replace a part",
                        edit(RECOVERY + "PartReplay", "hasWantedContent", MutantAdvice.AlwaysTrue.class)),
                of("lost-without-census", "a part is declared lost although a replica is away",
                        edit(RECOVERY + "PartRepair", "obstacle", MutantAdvice.NoHash.class)),
                of("lost-without-broker", "a broker that is away counts as messages that are gone",
                        edit(RECOVERY + "PartReplay", "run", MutantAdvice.AwayIsGone.class)),
                of("lost-with-sources", "sources on the replicas are not looked for",
                        edit(RECOVERY + "RepairPlan", "contains", MutantAdvice.Skip.class)),
                of("lost-hash-stays", "a lost INSERT still counts as a duplicate",
                        edit(COMMIT + "DroppedBlocks", "forgetLostPart", MutantAdvice.Skip.class)),
                of("lost-twice", "a source is declared lost again",
                        edit(RECOVERY + "PartHistory", "isDeclaredLost", MutantAdvice.Skip.class)),
                of("half-a-clone-answers", "a new replica answers before it has the parts",
                        edit(REPLICA + "FirstFill", "isMissing", MutantAdvice.Skip.class)),
                of("quorum-of-log-entries", "a replica confirms a block that it has not fetched",
                        edit("io.millrace.storage.table.PartIndex", "holds", MutantAdvice.AlwaysTrue.class)),
                of("merge-below-quorum", "quorum inserts are merged although too few replicas have all sources",
                        edit(MERGING + "QuorumCopies", "await", MutantAdvice.AlwaysTrue.class)),
                of("new-owner-runs-ahead", "a consumer passes a block that its predecessor left without copies",
                        edit(QUORUM + "TableQuorum", "requireEarlierCopies", MutantAdvice.Skip.class)),
                of("stale-sequential-read", "a sequential read takes what its replica has",
                        edit(QUORUM + "SequentialRead", "catchUp", MutantAdvice.Skip.class)),
                of("old-ttl-commits",
                        "a change of the TTL does not stop merges and drops that have checked the old one",
                        edit(MERGING + "TableMerges", "revokeConfirmations", MutantAdvice.Skip.class)),
                // Such a block has also missed a DDL statement, so the commit's check of its plan would refuse it too.
                of("job-old-views-commit", "a block commits although a job's view has come since it ran the views",
                        edit(COMMIT + "ViewsGuard", "isStale", MutantAdvice.Skip.class),
                        edit("io.millrace.catalog.definition.RowFlow", "isSameIn", MutantAdvice.AlwaysTrue.class)),
                of("job-without-freeze", "writers add rows to a log that a job has frozen",
                        edit(MARKS, "isFrozen", MutantAdvice.Skip.class)),
                of("job-merge-spans-cursor", "a merge mixes rows that a job has read with others",
                        edit(MARKS, "allowsMerge", MutantAdvice.AlwaysTrue.class)),
                of("job-batch-twice", "a node commits a batch although another has gone on with the job",
                        edit("io.millrace.coordination.table.JobCursor", "isAtPlaceOf", MutantAdvice.AlwaysTrue.class)),
                of("job-shadow-shown-early", "a replica answers from a rebuilt table before it has the parts",
                        edit(REPLICA + "FirstFill", "hide", MutantAdvice.Skip.class)),
                of("statement-plan-not-proved", "a block commits although a statement has changed where its rows go",
                        edit("io.millrace.catalog.definition.RowFlow", "isSameIn", MutantAdvice.AlwaysTrue.class)),
                of("statement-away-shard-forgotten", "a job runs without the rows of a shard that has left and returns",
                        edit(DATABASE + "table.distributed.AwayShards", "requireNoRowsOf", MutantAdvice.Skip.class)),
                of("statement-letter-of-former-pipeline",
                        "a dead letter is replayed although its message was read again",
                        edit(DATABASE + "table.insert.LetterReplay", "sift", MutantAdvice.KeepsAll.class)),
                of("statement-token-believed",
                        "a block with other rows counts as a repeat, because it has a known token",
                        edit(DATABASE + "table.insert.RepeatNotices", "hasOtherRows", MutantAdvice.Skip.class)),
                of("statement-stale-without-notice", "a replica that is behind answers as if it were current",
                        edit(DATABASE + "table.CurrentReplicas", "require", MutantAdvice.Skip.class)),
                of("view-mutation-unseen", "a mutation does not break the cursors of views",
                        edit("io.millrace.coordination.table.LogHead", "withViewsBrokenBy",
                                MutationAdvice.BreaksNoCursor.class)),
                of("view-merge-spans-cursor", "a merge mixes rows that a view has read with newer ones",
                        edit("io.millrace.coordination.table.ViewCursor", "isCrossedBy", MutantAdvice.Skip.class)),
                of("fetch-forgotten", "a fetch that failed is not tried again",
                        edit(REPLICA + "FetchQueue", "retryLater", MutantAdvice.Skip.class)));
    }

    static Mutant byName(String name) {
        return all().stream()
                .filter(mutant -> mutant.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no mutant " + name + "; there are "
                        + all().stream().map(Mutant::name).toList()));
    }

    /**
     * Runs seeds until something is found.
     *
     * @return as {@link Batch#untilFirstViolation}
     */
    String[] hunt(long fromSeed, long seeds, Plan.Size size, int threads) throws InterruptedException {
        Map<String, UnaryOperator<DynamicType.Builder<?>>> woven = new HashMap<>();
        for (Edit edit : edits) {
            woven.merge(edit.type(), builder -> builder.visit(edit.change()),
                    (first, second) -> builder -> second.apply(first.apply(builder)));
        }
        MutantLoader loader = new MutantLoader(Mutant.class.getClassLoader(), woven);
        for (Edit edit : edits) {
            if (loader.describe(edit.type()).getDeclaredMethods().filter(edit.method()).isEmpty()) {
                throw new IllegalArgumentException(
                        "mutant " + name + ": there is no method " + edit.method() + " in " + edit.type());
            }
        }
        try {
            Method run = loader.loadClass(Batch.class.getName())
                    .getMethod("untilFirstViolation", long.class, long.class, String.class, int.class);
            String[] found = (String[]) run.invoke(null, fromSeed, seeds,
                    sizeFor(size).name(), threads);
            if (String.valueOf(found[4]).contains("Cannot assign")) {
                throw new IllegalArgumentException("mutant " + name + " does not fit its target: " + found[4]);
            }
            return found;
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof InterruptedException interrupted) {
                throw interrupted;
            }
            throw new IllegalStateException("mutant " + name, e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("mutant " + name, e);
        }
    }

    /** Whether the product itself has a violation in this seed's world, so that one with the mutant shows nothing. */
    boolean failsUnchanged(long seed, Plan.Size size) {
        return new World(seed, sizeFor(size), false).run().violation() != null;
    }

    /** Only worlds with SQL reach the code of jobs, statements and views. */
    private Plan.Size sizeFor(Plan.Size wanted) {
        return name.startsWith("job-") ? Plan.Size.JOBS
                : name.startsWith("statement-") ? Plan.Size.STATEMENTS
                        : name.startsWith("view-") ? Plan.Size.VIEWS : wanted;
    }
}

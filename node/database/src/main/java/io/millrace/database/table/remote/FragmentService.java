package io.millrace.database.table.remote;

import io.millrace.catalog.access.Principals;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.activity.Activity;
import io.millrace.database.activity.TrackedQuery;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.session.ClientFacts;
import io.millrace.database.session.DatabaseConfig;
import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.Session;
import io.millrace.database.session.UserErrors;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.remote.FragmentReply.Progress;
import io.millrace.database.table.remote.FragmentRequest.Work;
import io.millrace.sql.access.Principal;
import io.millrace.sql.access.Rights;
import io.millrace.sql.execution.Fragments;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.Definer;
import io.millrace.sql.table.ProfileLimits;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerLostException;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the fragments of other nodes, and of this one. Each is a query of its own here, on the thread of its call. */
public final class FragmentService {
    public static final String NAME = "fragment";
    /** The service name that is called when no other node can answer. A node that is being drained still serves it. */
    public static final String OF_NODE = "fragment-of-node";
    public static final Set<String> NAMES = Set.of(NAME, OF_NODE);

    private static final Logger LOG = LoggerFactory.getLogger(FragmentService.class);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(100);

    private final ShardReads reads;
    private final StorageServices storage;
    private final QueryResources resources;
    private final Activity activity;
    private final Principals principals;
    private final Supplier<DatabaseConfig> config;
    private final Supplier<Optional<String>> backlog;
    private final Instant startedAt = Instant.now();

    /** @param backlog why the node's tables may lack ON CLUSTER statements. No gate checks that, since system tables must stay readable */
    public FragmentService(ShardReads reads, QueryResources resources, Activity activity, Principals principals,
            Supplier<DatabaseConfig> config, Supplier<Optional<String>> backlog) {
        this.backlog = backlog;
        this.reads = reads;
        this.storage = reads.storage();
        this.resources = resources;
        this.activity = activity;
        this.principals = principals;
        this.config = config;
    }

    /** From now on the node answers, and its own queries tell other nodes who has sent them. */
    public void serve() {
        reads.findQueriesIn(activity);
        NAMES.forEach(name -> storage.calls().serve(name, this::run));
    }

    private void run(PeerCall call) {
        FragmentRequest request = FragmentRequest
                .receive(call, Deadline.after(storage.ticker(), REQUEST_TIMEOUT));
        Work work = request.work();
        // The call has waited for the initiator's DDL index, so these rights are no older than those there.
        QueryContext statement = contextOf(work, principals.resolve(work.owner().principal()));
        QueryContext context = work.isOwners() ? statement
                : lent(statement, work, principals.resolve(work.principal()));
        AtomicBoolean isBroken = new AtomicBoolean();
        call.onBroken(() -> {
            isBroken.set(true);
            context.cancel();
        });
        TrackedQuery tracked = track(work, statement, call.peer());
        Throwable failure = null;
        FragmentReply last;
        try {
            tracked.begin(context);
            last = context.allowance().during(() -> answer(request, context, tracked, call));
        } catch (StaleReplicaException e) {
            failure = new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE, "This replica " + e.getMessage(), e);
            last = e.reply();
        } catch (RuntimeException | StackOverflowError e) {
            if (isBroken.get() || e instanceof PeerLostException) {
                // If it is this node that stops, another replica shall take over.
                failure = new UserException(ErrorCode.QUERY_WAS_CANCELLED,
                        "Query was cancelled: node " + call.peer() + " needs no more rows, or is gone", e);
                throw new RetriableException("it has given the query up, and may be stopping", e);
            }
            failure = e;
            throw forInitiator(e, call);
        } finally {
            context.allowance().close();
            tracked.end(QueryProgress.NONE, failure);
        }
        call.send(last.encode()); // so that the fragment is in the log once the caller has the whole answer
    }

    private static RuntimeException forInitiator(Throwable failure, PeerCall call) {
        if (failure instanceof RetriableException retriable) {
            return retriable;
        }
        UserException error = UserErrors.of(failure);
        if (error.code() == ErrorCode.LOGICAL_ERROR) {
            LOG.error("A fragment of node {} failed", call.peer(), failure);
        }
        return error;
    }

    private FragmentReply.End answer(FragmentRequest request, QueryContext context, TrackedQuery tracked,
            PeerCall call) {
        Signal ended = storage.context().threads().newSignal();
        var _ = storage.context().threads().startLight("fragment-progress", () -> report(context, call, ended));
        try (WholeSnapshots snapshots = new WholeSnapshots(reads, backlog, request, context)) {
            TableResolver tables = new FragmentTables(reads.tables(), reads,
                    request.work().readsAsItIs() ? UnaryOperator.identity() : snapshots::of);
            try (Fragments.Batches batches = Fragments.run(request.work().fragment(), request.shardNumber(), context,
                    tables)) {
                tracked.started();
                call.send(new FragmentReply.Opened(snapshots.marks(), storage.topologies().current().names(),
                        context.usage().notices()).encode()); // step 3
                for (List<Column> batch = batches.next(); batch != null; batch = batches.next()) {
                    call.send(new FragmentReply.Rows(batch).encode());
                }
            }
            return new FragmentReply.End(progressOf(context), context.usage().notices());
        } finally {
            ended.raise();
        }
    }

    /** A fragment that groups or sorts sends no rows for a long time. */
    private static void report(QueryContext context, PeerCall call, Signal ended) {
        try {
            Progress told = Progress.NONE;
            while (!ended.awaitBeyond(0, PROGRESS_INTERVAL)) {
                Progress now = progressOf(context);
                if (!now.equals(told)) {
                    call.send(now.encode());
                    told = now;
                }
            }
        } catch (PeerLostException e) {
            LOG.debug("Node {} takes no more progress: {}", call.peer(), e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Progress progressOf(QueryContext context) {
        return new Progress(context.readRows(), context.readBytes(), context.usage().expectedRows());
    }

    /** The initiator has applied its limits to the settings. Those of this node's profiles apply too. */
    private QueryContext contextOf(Work work, Principal owner) {
        DatabaseConfig node = config.get();
        // A scan that ends early would change what the query of another shows.
        SettingValues settings = work.isOwners() ? work.settings()
                : work.owner().settings().without(name -> name.contains("overflow_mode"));
        ProfileLimits limits = ProfileLimits.of(owner.rights().profile());
        QueryContext context = resources.newContext(owner, limits.held(settings))
                .now(work.now())
                .serverZone(work.zone())
                .nodeZone(work.settings().text(FormatSetting.SESSION_TIMEZONE).isEmpty() ? work.zone() : node.zone())
                .currentDatabase(work.database())
                .parameters(work.parameters())
                .hostName(node.nodeName())
                .queryId(UUID.randomUUID().toString())
                .passedOn(work.initial().id(), work.depth())
                .uptimeSeconds(Duration.between(startedAt, Instant.now()).toSeconds())
                .macros(node.macros())
                .userFunctions(reads.catalog().functions())
                .profileLimits(limits)
                .build()
                .useDictionaries(reads.tables());
        if (work.mayBePartial()) {
            context.allowPartialAnswer();
        }
        return context;
    }

    /** The context for the owner's work with the rights of another user, whose profile does not apply. */
    private static QueryContext lent(QueryContext statement, Work work, Principal reader) {
        return statement.as(Principal.of(work.user()).with(Rights.NONE)) // only for its name
                .inside(new Definer(reader, work.settings(), work.zone(), work.database()))
                .withNodesSettings(work.settings());
    }

    private TrackedQuery track(Work work, QueryContext context, String initiator) {
        Session session = new Session(work.database());
        session.client(new ClientFacts(ClientFacts.Interface.TCP, work.initial().address(), "Millrace node", "",
                initiator, ""));
        TrackedQuery tracked = activity.track(new QueryRequest(context.queryId(), session, context.principal(),
                InputStream.nullInputStream(), context.settings(), Map.of()));
        // A view may ask for each block from Kafka, and those are not logged.
        tracked.settings(context.principal().isNode() ? context.settings().with(QuerySettings.LOG_QUERIES, "0")
                : context.settings());
        tracked.partOf(work.initial());
        return tracked;
    }
}

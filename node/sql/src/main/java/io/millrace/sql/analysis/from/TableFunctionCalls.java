package io.millrace.sql.analysis.from;

import io.millrace.sql.access.Need;
import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.binding.Lookups;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.BuiltInTables;

import io.millrace.sql.table.ClusterTables;
import io.millrace.sql.table.FileCall;
import io.millrace.sql.table.S3Call;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TopicCall;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Calls in FROM: finds the table function or the view with parameters that a name means. */
record TableFunctionCalls(SelectScope scope, ExpressionBinder binder, FromAnalyzer from) {
    FromClause analyze(FromItem.Function f) {
        if (f.database() != null) {
            return view(f);
        }
        Optional<TopicCall.Kind> ofTopics = TopicCall.Kind.of(f);
        if (ofTopics.isPresent()) {
            return topic(f, ofTopics.get());
        }
        S3Call.refuseCluster(f.call());
        String name = f.call().name();
        return switch (name) {
            case "cluster", "clusterAllReplicas" -> cluster(f);
            case "remote", "remoteSecure" -> isView(f) ? function(f) : cluster(f);
            case "dictionary" -> dictionary(new Lookups(binder).behindDictionary(f));
            case FileCall.FUNCTION -> f.hasNamedArguments() ? function(f) : file(f);
            case S3Call.FUNCTION -> S3Call.isOne(f.call()) ? s3(f) : function(f);
            case "merge" -> from.newMerge().ofFunction(f);
            case IndexTokens.FUNCTION -> new IndexTokens(scope.analyzer(), from).of(f, argument -> text(argument, f));
            default -> function(f);
        };
    }

    private FromClause topic(FromItem.Function f, TopicCall.Kind kind) {
        TopicCall call = new TopicArguments(binder, kind).read(f.call().arguments());
        return rowsOf(f, scope.analyzer().resolver().topics(kind.function()).open(call, scope.analyzer().context()));
    }

    private FromClause file(FromItem.Function f) {
        FileCall call = FileCall.of(f.call(), argument -> text(argument, f));
        return rowsOf(f, scope.analyzer().resolver().files().open(call, settings(), scope.analyzer().context()));
    }

    private FromClause s3(FromItem.Function f) {
        S3Call call = S3Call.of(f.call(), name -> scope.aliasOf(name) != null, argument -> text(argument, f));
        return rowsOf(f, scope.analyzer().resolver().files().open(call, settings(), scope.analyzer().context()));
    }

    /** A word that is no alias stands for itself. */
    private Optional<String> text(Expression argument, FromItem.Function f) {
        if (argument instanceof Expression.Identifier word && scope.aliasOf(word.joined()) == null) {
            return Optional.of(word.joined());
        }
        return ConstantValues.of(binder.bind(argument), f.call()) instanceof String text ? Optional.of(text)
                : Optional.empty();
    }

    private SettingValues settings() {
        return scope.analyzer().context().settings();
    }

    private FromClause dictionary(FromItem.Table t) {
        return from.table(t,
                scope.analyzer().context().principal().may(new Need(Privilege.DICT_GET, GrantTarget.table(t.name()))));
    }

    private FromClause cluster(FromItem.Function f) {
        scope.analyzer().context().principal().require(Need.source(Privilege.READ, Privilege.REMOTE));
        ClusterTables cluster = scope.analyzer().resolver().cluster(f.call().name());
        ClusterFunction function = new ClusterFunction(f, binder);
        scope.analyzer().context().usage().addClusterFunction();
        ClusterTables.Locality locality = cluster.localityOf(function.call());
        if (locality != ClusterTables.Locality.SPREAD) {
            if (locality == ClusterTables.Locality.ONLY_SHARD) {
                scope.analyzer().context().usage().checkSnapshots(cluster::requireUnmoved);
            }
            FromClause local = from.analyze(function.source());
            return scope.asksForShard() ? function.asFirstShard(local) : local;
        }
        // As the nodes will see it: without the names of this query, and without an effect on it.
        FromClause here = new FromAnalyzer(ExpressionBinder.apart(scope.analyzer())).analyze(function.source());
        boolean takesFinal = function.isOfMerge() || function.call().table().filter(from::takesFinal).isPresent();
        List<Expression> sortingKey = function.call()
                .table()
                .flatMap(scope.analyzer().tables()::find)
                .map(from::behindMaterializedViews)
                .filter(table -> table.viewQuery().isEmpty())
                .map(TableSource::sortingKey)
                .orElse(List.of());
        TableDefinition definition = function.definitionLike(here, sortingKey);
        return function.withHiddenOf(here,
                from.scan(cluster.open(function.call(), definition, takesFinal), "table_function", f.alias(),
                        FromAnalyzer.qualifiers(f.alias(), definition.database(), definition.name()),
                        takesFinal && (f.isFinal() || scope.analyzer().setting(QuerySettings.FINAL)), null));
    }

    /** A view with parameters is called like a function. */
    private boolean isView(FromItem.Function f) {
        QualifiedName name = QualifiedName.of(scope.analyzer().context().currentDatabase(), f.call().name());
        return scope.analyzer().tables().mayOpen(name) && scope.analyzer().tables().open(name).isPresent();
    }

    private FromClause function(FromItem.Function f) {
        if (f.call().name().equalsIgnoreCase("values")) {
            return rowsOf(f, new InlineValues(scope.analyzer(), binder).table(f.call()));
        }
        Optional<TableSource> source = f.hasNamedArguments() ? Optional.empty()
                : new StructuredTables(binder, f.call()).table().or(() -> ofConstants(f.call()));
        return source.isEmpty() ? view(f) : rowsOf(f, source.get());
    }

    private Optional<TableSource> ofConstants(Expression.FunctionCall call) {
        List<Object> arguments = call.arguments()
                .stream()
                .map(argument -> ConstantValues.of(binder.bind(argument), call))
                .toList();
        return BuiltInTables.function(call.name(), arguments);
    }

    private FromClause view(FromItem.Function f) {
        String database = Objects.requireNonNullElse(f.database(), scope.analyzer().context().currentDatabase());
        QualifiedName name = QualifiedName.of(database, f.call().name());
        // A mistyped table function must not be reported as a missing grant on a view.
        boolean meansView = f.database() != null || f.hasNamedArguments() || scope.analyzer().tables().mayOpen(name);
        PlannedQuery planned = (meansView ? new ViewCalls(binder).plan(database, f.call())
                : Optional.<PlannedQuery> empty()).orElseThrow(
                        () -> new UserException(ErrorCode.UNKNOWN_FUNCTION,
                                "Unknown table function " + f.call().name()));
        TableGuard guard = new TableGuard(scope.analyzer(), name);
        return guard.granted(
                guard.filtered(from.subquery(planned, f.alias(),
                        FromAnalyzer.qualifiers(f.alias(), database, f.call().name())), _ -> false),
                _ -> false);
    }

    private FromClause rowsOf(FromItem.Function f, TableSource source) {
        return from.scan(source, "table_function", f.alias(),
                f.alias() == null ? List.of() : List.of(List.of(f.alias())), false, null);
    }
}

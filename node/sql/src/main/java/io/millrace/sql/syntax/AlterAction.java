package io.millrace.sql.syntax;

import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.DdlStatement.PartitionChoice;
import io.millrace.sql.syntax.DdlStatement.TtlElement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One command of ALTER TABLE. Immutable. */
public sealed interface AlterAction {

    /** @param place null: at the end */
    record AddColumn(boolean ifNotExists, ColumnDefinition column, @Nullable Place place) implements AlterAction {}

    record DropColumn(boolean ifExists, String column) implements AlterAction {}

    record ClearColumn(boolean ifExists, String column, @Nullable PartitionChoice partition) implements AlterAction {}

    /** Changes what {@code column} states and leaves the rest. */
    record ModifyColumn(boolean ifExists, ColumnDefinition column, @Nullable Place place) implements AlterAction {}

    record RemoveColumnProperty(boolean ifExists, String column, ColumnProperty property) implements AlterAction {}

    enum ColumnProperty {
        DEFAULT, MATERIALIZED, ALIAS, COMMENT, CODEC, TTL
    }

    record RenameColumn(boolean ifExists, String from, String to) implements AlterAction {}

    record CommentColumn(boolean ifExists, String column, String comment) implements AlterAction {}

    record ModifySetting(List<Setting> settings) implements AlterAction {
        public ModifySetting {
            settings = List.copyOf(settings);
        }
    }

    record ResetSetting(List<String> names) implements AlterAction {
        public ResetSetting {
            names = List.copyOf(names);
        }
    }

    record ModifyQuery(Query query) implements AlterAction {}

    record ModifyRefresh(RefreshClause refresh) implements AlterAction {}

    record ModifySecurity(ViewSecurity security) implements AlterAction {}

    record ModifyComment(String comment) implements AlterAction {}

    record ModifyOrderBy(Expression expression) implements AlterAction {}

    record ModifyTtl(List<TtlElement> ttl) implements AlterAction {
        public ModifyTtl {
            ttl = List.copyOf(ttl);
        }
    }

    record RemoveTtl() implements AlterAction {}

    /** @param partition null: in all */
    record MaterializeTtl(@Nullable PartitionChoice partition) implements AlterAction {}

    record DropPart(String name) implements AlterAction {}

    record DropPartition(PartitionChoice partition) implements AlterAction {}

    record OnPartition(PartitionCommand command) implements AlterAction {}

    /** @param partition null: in all */
    record DeleteRows(@Nullable PartitionChoice partition, Expression where) implements AlterAction {}

    /** @param partition null: in all */
    record UpdateRows(List<Assignment> assignments, @Nullable PartitionChoice partition,
            Expression where) implements AlterAction {
        public UpdateRows {
            assignments = List.copyOf(assignments);
        }
    }

    /** A command about an index, a constraint or a projection. */
    sealed interface OfElement extends AlterAction {}

    /** @param place among the indexes; null: at the end */
    record AddIndex(boolean ifNotExists, DdlStatement.IndexDefinition index,
            @Nullable Place place) implements OfElement {}

    record DropIndex(boolean ifExists, String name) implements OfElement {}

    /** MATERIALIZE or CLEAR of something that parts have beside their rows. */
    sealed interface Rewrite extends OfElement {
        boolean clears();

        boolean ifExists();

        String name();

        /** Null: in all. */
        @Nullable
        PartitionChoice partition();
    }

    record RewriteIndex(boolean clears, boolean ifExists, String name,
            @Nullable PartitionChoice partition) implements Rewrite {}

    /** @param place among the projections; null: at the end */
    record AddProjection(boolean ifNotExists, DdlStatement.ProjectionDefinition projection,
            @Nullable Place place) implements OfElement {}

    record DropProjection(boolean ifExists, String name) implements OfElement {}

    record RewriteProjection(boolean clears, boolean ifExists, String name,
            @Nullable PartitionChoice partition) implements Rewrite {}

    record AddConstraint(boolean ifNotExists, DdlStatement.ConstraintDefinition constraint) implements OfElement {}

    record DropConstraint(boolean ifExists, String name) implements OfElement {}

    /** @param partition null: in all */
    record MaterializeColumn(String column, @Nullable PartitionChoice partition) implements AlterAction {}

    /** @param partition null: in all */
    record ApplyDeletedMask(@Nullable PartitionChoice partition) implements AlterAction {}

    record Assignment(String column, Expression value) {}

    /** Where a column goes. */
    sealed interface Place {

        enum First implements Place {
            FIRST
        }

        record After(String column) implements Place {}
    }
}

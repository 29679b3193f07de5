#!/bin/sh
# Creates Temporal's two databases, and migrates their tables to the version of this image. The script is safe to run again: each
# command skips work that is already done. The connection settings come from SQL_PLUGIN, SQL_HOST, SQL_PORT, SQL_USER and
# SQL_PASSWORD.
set -eu

schema=/etc/temporal/schema/postgresql/v12

migrate() {
  temporal-sql-tool --database "$1" create-database
  temporal-sql-tool --database "$1" setup-schema --version 0.0
  temporal-sql-tool --database "$1" update-schema --schema-dir "$2"
}

migrate temporal "$schema/temporal/versioned"
migrate temporal_visibility "$schema/visibility/versioned"
echo "Temporal's tables are up to date"

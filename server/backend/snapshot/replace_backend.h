// A table's file gives way to another one.
#pragma once

#include <string>

namespace quorate::backend {

// The file at `successor` gets the name `path`, durably. A crash leaves the successor under its old
// name, and then what is left of the other table is worth nothing, or under the new one.
//
// SQLite finds the files beside a table by its name: those of the old one go first, so that they
// are never taken for the new one's (https://sqlite.org/howtocorrupt.html, section 1.4).
//
// Requires: the successor is durable and has no files beside it; this process has no connection to
// `path`, or a single one that has locked out all others and is closed next. Failures throw
// SqliteError.
void replace_backend(const std::string& successor, const std::string& path);

}  // namespace quorate::backend

// A snapshot file made of a stopped member's data directory.
#pragma once

#include <filesystem>
#include <string_view>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// Passes the file to `sink` piece by piece, with its hash at the end. An error of `go_on` or of
// `sink` ends the work. The member's files are only read; a copy of its table lies in a directory
// below `scratch` during the call. A directory that a server holds is refused.
//
// The snapshot has the effect of every entry of the log, as with --force-new-cluster: the member
// may have died before it noted that the last acknowledged writes were committed.
Status export_member(const Layout& member, const std::filesystem::path& scratch,
                     FunctionRef<Status()> go_on, FunctionRef<Status(std::string_view)> sink);

}  // namespace quorate::datadir

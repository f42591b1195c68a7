// Prints a range of a backup as one response, with one page in memory at a time.
#pragma once

#include <iosfwd>

#include "ctl/browse/backup/backup_source.h"
#include "ctl/v3/output/decoding.h"

namespace quorate::ctl::keys {

enum class Header : bool { empty, with_revision };

// `printer` writes to `out`. Returns true if a key was printed.
Outcome<bool> print_backup_range(const browse::BackupSource& backup,
                                 const etcdserverpb::RangeRequest& request, Header header,
                                 v3::Decoder& decoder, v3::Printer& printer, std::ostream& out);

}  // namespace quorate::ctl::keys

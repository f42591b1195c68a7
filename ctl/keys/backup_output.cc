#include "ctl/keys/backup_output.h"

#include <ostream>

namespace quorate::ctl::keys {

Outcome<bool> print_backup_range(const browse::BackupSource& backup,
                                 const etcdserverpb::RangeRequest& request, Header header,
                                 v3::Decoder& decoder, v3::Printer& printer, std::ostream& out) {
  bool is_found = false;
  const auto print = [&](etcdserverpb::RangeResponse& page, v3::PagePlace place) -> Outcome<> {
    if (!out) return Failure{kExitError, {}};  // main() reports the lost output
    is_found = is_found || !page.kvs().empty();
    if (decoder.is_on()) return decoder.print(page, printer);
    if (!place.is_first || header == Header::empty) page.clear_header();
    if (!place.is_last) {
      page.clear_more();
      page.clear_count();
    }
    return printer.get_page(page, place);
  };
  if (const auto printed = backup.stream(request, print); !printed) return printed.error();
  return is_found;
}

}  // namespace quorate::ctl::keys

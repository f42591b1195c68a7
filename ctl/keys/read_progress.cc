#include "ctl/keys/read_progress.h"

#include "ctl/browse/text/shown.h"
#include "ctl/v3/client/key_range.h"

namespace quorate::ctl::keys {

void ReadProgress::count_key() {
  static constexpr std::int64_t kKeysPerLook = 256;
  if (++done_ % kKeysPerLook != 0 || !line_.is_due()) return;
  if (!whole_) whole_ = count_all();
  if (*whole_ == 0) return line_.show("Read " + browse::counted(done_, "key"));
  show_bar(line_, "Reading", done_, *whole_);
}

// 0 if that fails, as for a user who may read only a part of the prefix.
std::int64_t ReadProgress::count_all() const {
  etcdserverpb::RangeRequest request;
  request.set_key(browse::first_key(prefix_));
  request.set_range_end(v3::prefix_end(prefix_));
  request.set_revision(view_.revision);
  request.set_count_only(true);
  const auto response = view_.source.range(request);
  return response ? response->count() : 0;
}

void show_bar(ProgressLine& line, const char* activity, std::int64_t done, std::int64_t whole) {
  if (!line.is_due()) return;
  line.show(std::string{activity} + ' ' +
            progress_bar(static_cast<std::uint64_t>(done), static_cast<std::uint64_t>(whole)));
}

}  // namespace quorate::ctl::keys

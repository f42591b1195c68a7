// The changes of one key come from History of proto/inspect.proto where the server has that call,
// and from Range and Watch otherwise.
#include <algorithm>

#include "common/client/errors.h"
#include "ctl/browse/read/past_watch.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::browse {
namespace {

constexpr std::int64_t kEventsPerCall = 100;

class HistoryReader {
 public:
  HistoryReader(Store& store, const std::string& key, std::int64_t limit)
      : store_{store}, key_{key}, left_{limit == 0 ? INT64_MAX : limit} {}

  Result<Coverage> read(VisitEvent visit) {
    for (std::int64_t page = kEventsPerCall;;) {
      quoratepb::HistoryRequest request;
      request.set_key(key_);
      request.set_before_revision(before_);
      request.set_limit(std::min(left_, page));
      const auto response = store_.inspect(rpc::kHistory, request);
      if (!response && client::is_too_large(response.error()) && page > 1) {
        page /= 2;
        continue;
      }
      if (!response) return response.error();
      if (!*response) return read_by_range(visit);
      for (int i = 0; i < (*response)->events_size(); ++i) {
        take((*response)->events(i), origin_in(**response, i), visit);
      }
      if (!(*response)->more()) {
        return Coverage{.is_compacted = (*response)->compact_revision() > 1};
      }
      if (left_ <= 0) return Coverage{.has_more = true};
    }
  }

 private:
  void take(const mvccpb::Event& event, const Origin& origin, VisitEvent visit) {
    visit(event, origin);
    before_ = event.kv().mod_revision();
    --left_;
  }

  // The key at the revision before a change shows the put before that change. If the key is
  // missing there, only a watch can tell when it was deleted.
  Result<Coverage> read_by_range(VisitEvent visit) {
    std::optional<Past> deletions;
    for (;;) {
      auto found = store_.get(key_, std::max<std::int64_t>(before_ - 1, 0));
      if (!found && is(found.error(), client::kCompacted)) return Coverage{.is_compacted = true};
      if (!found) return found.error();
      mvccpb::Event event;
      if (!found->kvs().empty()) {
        *event.mutable_kv() = std::move(*found->mutable_kvs(0));
      } else {
        const std::int64_t last = before_ == 0 ? found->header().revision() : before_;
        if (!deletions) {
          auto watched = watch_past(store_, {key_, true}, 1, last);
          if (!watched) return watched.error();
          deletions = std::move(*watched);
          std::erase_if(deletions->changes,
                        [](const Change& each) { return each.kind != ChangeKind::deleted; });
        }
        auto& changes = deletions->changes;
        while (before_ != 0 && !changes.empty() && changes.back().revision >= before_) {
          changes.pop_back();
        }
        if (changes.empty()) {
          return Coverage{.is_compacted = deletions->is_compacted};
        }
        event.set_type(mvccpb::Event::DELETE);
        event.mutable_kv()->set_key(key_);
        event.mutable_kv()->set_mod_revision(changes.back().revision);
      }
      if (left_ <= 0) return Coverage{.has_more = true};
      take(event, {}, visit);
    }
  }

  Store& store_;
  const std::string& key_;
  std::int64_t left_;
  std::int64_t before_ = 0;  // the revision of the last change that was visited
};

}  // namespace

Result<Coverage> Store::visit_history(const std::string& key, std::int64_t limit,
                                      VisitEvent visit) {
  return HistoryReader{*this, key, limit}.read(visit);
}

}  // namespace quorate::ctl::browse

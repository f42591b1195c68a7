// Connects the replica to the watch hub, which gets the rows of every applied command.
#include <boost/container/small_vector.hpp>

#include "server/replica/replica.h"

namespace quorate::replica {

std::unique_ptr<watch::WatchStream> Replica::open_watch(watch::StreamPort& port) {
  thread_checker_.check();
  // The hub gets no rows while there are no streams, so update its revision first.
  if (!watches_.has_streams()) watches_.on_restored(store().revision());
  return watches_.open(port);
}

// The rows of the command that was just applied are the last ones of the batch.
void Replica::show_rows(std::size_t from) {
  const auto& rows = machine_.batch().rows;
  if (from == rows.size() || !watches_.has_streams()) return;
  boost::container::small_vector<mvcc::RowPtr, 4> shown;
  shown.reserve(rows.size() - from);
  for (std::size_t i = from; i < rows.size(); ++i) {
    shown.push_back(*store().cache().find(rows[i]->number()));
  }
  watches_.on_applied(shown);
}

void Replica::tell_watchers() {
  watches_.on_time();
  if (watches_.flush()) ports_.tasks.later([] {});  // starts another turn, which calls this again
}

}  // namespace quorate::replica

#include "server/replica/propose/taken_batches.h"

#include <algorithm>

#include "common/ensure.h"
#include "server/replica/propose/pin.h"

namespace quorate::replica {

bool TakenBatches::take(MemberId from, const Pin& pin) {
  ENSURE(pin.term >= term_);
  if (std::exchange(term_, pin.term) != pin.term) senders_.clear();
  Sender& sender = senders_[{from, pin.process}];
  sender.oldest = std::max(sender.oldest, pin.oldest_batch);
  sender.taken.erase(sender.taken.begin(), sender.taken.lower_bound(sender.oldest));
  return pin.batch >= sender.oldest && sender.taken.insert(pin.batch).second;
}

void TakenBatches::give_back(MemberId from, const Pin& pin) {
  senders_[{from, pin.process}].taken.erase(pin.batch);
}

}  // namespace quorate::replica

#include "ctl/keys/copy_plan.h"

#include <algorithm>

#include "ctl/keys/read_progress.h"
#include "ctl/v3/client/key_range.h"
#include "ctl/v3/client/kube_objects.h"

namespace quorate::ctl::keys {
namespace {

// Twice what the client can send, because move_by_ranges() may be half as large as the steps.
std::size_t whole_bytes_max(const v3::ClientConfig& config) {
  return 2 * std::max(config.send_bytes_max, grpc::ChannelOptions{}.send_bytes_max);
}

// Returns the entry with this key, or null. Requires: the keys of the calls ascend.
Result<const browse::Entry*> find_entry(browse::Cursor& cursor, const std::string& key) {
  cursor.skip_to(key);
  const auto entry = cursor.peek();
  if (!entry) return entry.error();
  return *entry != nullptr && (*entry)->key == key ? *entry : nullptr;
}

}  // namespace

CopyPlan::CopyPlan(const CopyOptions& options, browse::Store& store, std::string directory)
    : options_{options},
      view_{store},
      steps_{std::move(directory)},
      whole_bytes_max_{whole_bytes_max(store.client().config())} {}

Status CopyPlan::read(std::int64_t overwritable_revision, ProgressLine& progress, Visit visit) {
  browse::Cursor sources{view_, browse::Scope{options_.from, !options_.is_prefix}};
  browse::Cursor destinations{view_, browse::Scope{options_.to, !options_.is_prefix}};
  ReadProgress bar{view_, options_.from, progress};
  for (;; sources.pop()) {
    const auto source = sources.peek();
    if (!source) return source.error();
    if (*source == nullptr) return {};
    const std::string to = options_.destination_of((*source)->key);
    const auto present = find_entry(destinations, to);
    if (!present) return present.error();
    const CopyAction action = choose(**source, *present, overwritable_revision);
    visit((*source)->key, action);
    bar.count_key();
    if (action == CopyAction::unchanged || action == CopyAction::conflict) {
      ++(action == CopyAction::unchanged ? counts_.unchanged : counts_.conflicts);
      continue;
    }
    ++(action == CopyAction::create ? counts_.created : counts_.overwritten);
    if (Status added = add_step(**source, to, *present); !added) return added;
  }
}

// An interrupted move leaves no key in both places, so only a copy accepts an equal destination.
CopyAction CopyPlan::choose(const browse::Entry& source, const browse::Entry* present,
                            std::int64_t overwritable_revision) const {
  if (present == nullptr) return CopyAction::create;
  if (!options_.is_move && present->value == source.value && present->lease == source.lease) {
    return CopyAction::unchanged;
  }
  return options_.overwrites && present->mod_revision <= overwritable_revision
             ? CopyAction::overwrite
             : CopyAction::conflict;
}

Status CopyPlan::add_step(const browse::Entry& source, const std::string& to,
                          const browse::Entry* present) {
  const bool is_object = v3::is_kube_object(to, source.value) ||
                         (present != nullptr && v3::is_kube_object(to, present->value)) ||
                         (options_.is_move && v3::is_kube_object(source.key, source.value));
  has_objects_ = has_objects_ || is_object;
  pb::TxnRequest step;
  if (options_.is_move) *step.add_compare() = browse::unchanged(source.key, source.mod_revision);
  *step.add_compare() = browse::unchanged(to, present == nullptr ? 0 : present->mod_revision);
  pb::PutRequest& put = *step.add_success()->mutable_request_put();
  put.set_key(to);
  put.set_value(source.value);
  put.set_lease(source.lease);
  if (options_.is_move) step.add_success()->mutable_request_delete_range()->set_key(source.key);
  growth_.add_put(to.size() + source.value.size());
  if (options_.is_move) growth_.add_deletion(source.key.size());
  const std::size_t bytes = step.ByteSizeLong();
  if (bytes > largest_bytes_) {
    largest_ = step;
    largest_bytes_ = bytes;
    largest_key_ = source.key;
  }
  whole_bytes_ += bytes;
  if (whole_bytes_ > whole_bytes_max_) whole_.reset();
  if (whole_) whole_->MergeFrom(step);
  if (options_.is_dry_run) return {};
  return steps_.add(v3::subject_of(is_object), std::move(step));
}

// The condition that no key of the range has been put since the reading. It misses deletions.
pb::Compare CopyPlan::not_written(const std::string& key, const std::string& end) const {
  pb::Compare condition = browse::unchanged(key, view_.revision + 1);
  condition.set_result(pb::Compare::LESS);
  condition.set_range_end(end);
  return condition;
}

std::vector<pb::TxnRequest> CopyPlan::atomic_forms() const {
  if (!whole_ || separates_objects()) return {};
  std::vector<pb::TxnRequest> forms{*whole_};
  if (options_.is_move && options_.is_prefix) {
    *forms[0].add_compare() = not_written(options_.from, v3::prefix_end(options_.from));
    forms.push_back(move_by_ranges());
  }
  return forms;
}

// Needs one operation for each key instead of two. But it also fails if an unrelated key between
// the destinations is written. Requires: the steps cover all keys of the source.
pb::TxnRequest CopyPlan::move_by_ranges() const {
  const std::string end = v3::prefix_end(options_.from);
  pb::TxnRequest request;
  for (int i = 0; i < whole_->success_size(); i += 2) {
    *request.add_compare() = whole_->compare(i);
    *request.add_success() = whole_->success(i);
  }
  *request.add_compare() = not_written(options_.from, end);
  *request.add_compare() =
      not_written(whole_->compare(1).key(), whole_->compare().rbegin()->key() + '\0');
  pb::DeleteRangeRequest& deletion = *request.add_success()->mutable_request_delete_range();
  deletion.set_key(options_.from);
  deletion.set_range_end(end);
  return request;
}

}  // namespace quorate::ctl::keys

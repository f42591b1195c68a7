# The console. The browser runs the files of page/ as they are.
ui_page = files(
  'page/index.html',
)
ui_files = custom_target(
  'ui_files',
  input : ui_page,
  output : 'ui_files.cc',
  command : [
    find_program('python3', native : true), files('embed.py'),
    '@OUTPUT@', meson.current_source_dir() / 'page', '@INPUT@',
  ],
)
# Without unity, a change of the page compiles only its strings.
ui_lib = static_library(
  'ui',
  'console.cc',
  ui_files,
  include_directories : root_inc,
  dependencies : [common_dep, http_server_dep],
  override_options : ['unity=off'],
)
ui_dep = declare_dependency(link_with : ui_lib, dependencies : http_server_dep)

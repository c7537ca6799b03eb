require "rails"
require "active_record/railtie"
require "action_controller/railtie"

module Notes
  class Application < Rails::Application
    config.load_defaults 7.2
    config.eager_load = false
    config.logger = Logger.new($stdout, level: :warn)
    config.active_record.dump_schema_after_migration = false
  end
end
